/**
 * PHP code that empties a full OPcache, at most once for each release. A deploy does not reload PHP. OPcache never frees the
 * scripts of former releases, because their files do not change, and would stop caching after some deploys.
 */
export const opcacheCode = `(static function (): void {
    if (!function_exists('opcache_get_status') || !function_exists('opcache_reset')) return;
    $cache = @opcache_get_status(false);
    if (!($cache['cache_full'] ?? false)) return;
    $since = max($cache['opcache_statistics']['start_time'], $cache['opcache_statistics']['last_restart_time']);
    if ($since < (int) @filectime($_SERVER['DOCUMENT_ROOT'] ?? '')) opcache_reset();
})();
`;
