/**
 * PHP code that empties a full OPcache, at most once for each release. A deploy does not reload PHP. OPcache never frees the
 * scripts of former releases, because their files do not change, and would stop caching after some deploys.
 */
export const opcacheCode = `(static function (): void {
    if (!function_exists('opcache_get_status') || !function_exists('opcache_reset')) return;
    $cache = @opcache_get_status(false);
    // OPcache calls itself full only below 64 KiB, but larger scripts are not cached before that.
    if (!$cache || (!$cache['cache_full'] && $cache['memory_usage']['free_memory'] > 2 * 1024 * 1024)) return;
    $since = max($cache['opcache_statistics']['start_time'], $cache['opcache_statistics']['last_restart_time']);
    if ($since < (int) @filectime($_SERVER['DOCUMENT_ROOT'] ?? '')) opcache_reset();
})();
`;
