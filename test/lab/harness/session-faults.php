<?php
// Stops, freezes, empties, adds and removes memcached servers while visitors come, and checks each session.
// Arguments: the file of the session handler, the number of faults, the seed. Prints one line with the result.
declare(strict_types=1);

use Muster\CachePool;
use Muster\SessionHandler;

[, $handler, $faults, $seed] = $argv;
require $handler;
require __DIR__ . '/session-servers.php';
mt_srand((int) $seed);
ini_set('memcached.sess_lock_expire', '60');

const FIRST_PORT = 21211;
const VISITORS = 400;

/** The visitors and what they must find. */
final class Visitors
{
    /** @var array<string, int> the counter that each visitor saw last. 0: signed out */
    private array $seen = [];
    public int $visits = 0;
    public float $slowest = 0;
    public array $wrong = [];

    /** One request: reads the counter of a visitor and raises it. Some visitors sign out. */
    public function visit(string $id, CachePool $pool): void
    {
        $began = hrtime(true);
        $session = new SessionHandler($pool, str_repeat('k', 32), 'here', fn () => ['here'], 0);
        $session->open('', '');
        $found = $session->read($id);
        $expected = $this->seen[$id] ?? 0;
        if ($found !== ($expected === 0 ? '' : (string) $expected)) $this->wrong[] = [$id, $expected, $found];
        $next = mt_rand(1, 50) === 1 ? 0 : $expected + 1;
        $isStored = $next === 0 ? $session->destroy($id) : $session->write($id, (string) $next);
        if ($isStored) $this->seen[$id] = $next;
        else $this->wrong[] = [$id, $next, 'not stored'];
        $session->close();
        $this->visits += 1;
        $this->slowest = max($this->slowest, (hrtime(true) - $began) / 1e9);
    }

    /** @param list<list<Server>> $pools what the web servers know at the moment */
    public function come(int $times, array $pools): void
    {
        for (; $times > 0; $times -= 1) {
            // A few come often, the others rarely.
            $visitor = mt_rand(0, 1) === 0 ? mt_rand(1, 20) : mt_rand(1, VISITORS);
            $this->visit("visitor$visitor", poolOf($pools[array_rand($pools)]));
        }
    }
}

$servers = array_map(fn (int $at) => new Server(FIRST_PORT + $at), range(0, 3));
$pool = array_slice($servers, 0, 3);
$visitors = new Visitors();
for ($each = 1; $each <= VISITORS; $each += 1) $visitors->visit("visitor$each", poolOf($pool));

$played = [];
for ($fault = 0; $fault < (int) $faults; $fault += 1) {
    $victim = $pool[array_rand($pool)];
    $others = array_values(array_filter($pool, fn (Server $one) => $one !== $victim));
    $kind = ['killed', 'frozen', 'emptied', 'removed', 'replaced'][mt_rand(0, 4)];
    $played[$kind] = ($played[$kind] ?? 0) + 1;
    if ($kind === 'killed' || $kind === 'emptied') $victim->signal(SIGKILL);
    if ($kind === 'frozen') $victim->signal(SIGSTOP);
    if ($kind === 'emptied') {
        $victim->start();
        $visitors->come(50, [$pool]);
    } else {
        $next = $others;
        if ($kind === 'replaced') foreach ($servers as $one) if (!in_array($one, $pool, true)) $next[] = $one;
        // Some web servers notice the change later than others.
        $visitors->come($kind === 'frozen' ? 5 : 50, [$pool, $next]);
        $visitors->come(50, [$next]);
        poolOf($next)->restoreCopies() || $visitors->wrong[] = [$kind, 'copies not restored'];
        $visitors->come(50, [$next]);
        if ($kind === 'killed') $victim->start();
        if ($kind === 'frozen') $victim->signal(SIGCONT);
        if ($kind === 'replaced') $pool = $next;
        $visitors->come(50, [$pool, $next]);
    }
    poolOf($pool)->restoreCopies() || $visitors->wrong[] = [$kind, 'copies not restored'];
    if ($visitors->wrong !== []) break;
}
for ($each = 1; $each <= VISITORS; $each += 1) $visitors->visit("visitor$each", poolOf($pool));
foreach ($servers as $one) $one->signal(SIGKILL);
echo json_encode([
    'visits' => $visitors->visits,
    'slowestSeconds' => round($visitors->slowest, 3),
    'faults' => $played,
    'wrong' => $visitors->wrong,
]), "\n";
