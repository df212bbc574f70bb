<?php
// Checks the rules of the session handler one by one. Argument: the file of the session handler. Prints the results as JSON.
declare(strict_types=1);

use Muster\SessionHandler;

require $argv[1];
require __DIR__ . '/session-servers.php';
ini_set('memory_limit', '512M');
ini_set('memcached.sess_lock_expire', '60');
ini_set('memcached.sess_prefix', 'app.shop.');

const MIB = 1024 * 1024;
$servers = [new Server(21221), new Server(21222), new Server(21223)];

/** @param list<int> $only the servers in the list of this web server */
function handler(string $key = 'a', array $webs = ['here', 'there'], int $from = 0, array $only = [0, 1, 2]): SessionHandler
{
    $pool = poolOf(array_map(fn (int $at) => $GLOBALS['servers'][$at], $only));
    return new SessionHandler($pool, str_repeat($key, 32), $webs[0], fn () => $webs, $from);
}

/** One request: returns what it finds, and stores something else. */
function request(string $id, ?string $data = null, ?SessionHandler $handler = null): string|false
{
    $handler ??= handler();
    $found = $handler->read($id);
    if ($data !== null && !$handler->write($id, $data)) $found = false;
    $handler->close();
    return $found;
}

/** Sends a command to all servers, without the session handler. */
function raw(string $command): array
{
    $names = array_map(fn (Server $one) => "127.0.0.1:$one->port", $GLOBALS['servers']);
    return poolOf($GLOBALS['servers'])->ask(array_fill_keys($names, $command));
}

$nameOf = fn (string $id) => hash_hmac('sha256', $id, str_repeat('a', 32));
$forge = function (string $name, array $item): void {
    raw("ms $name " . strlen($item['value']) . " F$item[f] T60\r\n$item[value]");
};
$rules = [
    'a session is stored' => fn () => request('one', 'first') === '' && request('one') === 'first',
    'an empty session keeps its id' => fn () => request('empty', '') === '' && handler()->validateId('empty'),
    'a session may last for decades' => function () {
        $former = ini_set('session.gc_maxlifetime', '999999999');
        $isKept = request('long', 'kept') === '' && request('long') === 'kept';
        ini_set('session.gc_maxlifetime', $former);
        return $isKept;
    },
    'it has two copies' => fn () => count(array_filter(raw('mg ' . $nameOf('one') . ' f'), fn ($one) => $one['is'] === 'HD')) === 2,
    'a session of almost 8 MiB is stored' => function () {
        $data = random_bytes(8 * MIB - 1024);
        return request('large', $data) === '' && request('large') === $data;
    },
    'a larger one is refused, and the former content stays' => fn () =>
        request('one', str_repeat('x', 8 * MIB)) === false && request('one') === 'first',
    'another application cannot read it' => fn () => request('one', null, handler('b')) === '',
    'a copy of another session is refused' => function () use ($nameOf, $forge) {
        $copies = array_filter(raw('mg ' . $nameOf('one') . ' v f'), fn ($one) => $one['is'] === 'VA');
        $forge($nameOf('two'), reset($copies));
        return request('two') === '';
    },
    'a copy with another version is refused' => function () use ($nameOf, $forge) {
        request('three', 'old');
        $copies = array_filter(raw('mg ' . $nameOf('three') . ' v f'), fn ($one) => $one['is'] === 'VA');
        $forge($nameOf('three'), ['f' => '4000000000'] + reset($copies));
        return request('three') === '';
    },
    'an ended session stays ended' => function () {
        request('four', 'data');
        $handler = handler();
        $handler->read('four');
        return $handler->destroy('four') && $handler->close() && request('four') === '' && !handler()->validateId('four');
    },
    'a second request waits for the first' => function () {
        $first = handler();
        $first->read('five');
        if (pcntl_fork() === 0) {
            request('five', 'second');
            posix_kill(getmypid(), SIGKILL);
        }
        usleep(300_000);
        $isStored = $first->write('five', 'first') && $first->close();
        pcntl_wait($status);
        return $isStored && request('five') === 'second';
    },
    'a session whose servers do not answer is not an empty one' => function () use ($nameOf, $servers) {
        $has = fn (Server $one) => (raw('mg ' . $nameOf('one') . ' f')["127.0.0.1:$one->port"]['is'] ?? '') === 'HD';
        $holders = array_filter($servers, $has);
        foreach ($holders as $one) $one->signal(SIGSTOP);
        $isRefused = request('one') === false && handler()->validateId('one');
        foreach ($holders as $one) $one->signal(SIGCONT);
        return count($holders) === 2 && $isRefused && request('one') === 'first';
    },
    'a slow server with the only copy is waited for' => function () use ($servers) {
        request('alone', 'kept', handler(only: [0]));
        $found = $servers[0]->slowFor(2, fn () => request('alone', 'next', handler(only: [0, 1])));
        return $found === 'kept' && request('alone') === 'next';
    },
    'a slow server with the only copy keeps the id valid' => function () use ($servers) {
        request('valid', 'kept', handler(only: [0]));
        return $servers[0]->slowFor(2, fn () => handler(only: [0, 1])->validateId('valid'));
    },
    'an old copy is not used while the server with the new one is slow' => function () use ($servers) {
        request('stale', 'old', handler(only: [0, 1]));
        request('stale', 'new', handler(only: [0]));
        return $servers[0]->slowFor(2, fn () => request('stale', null, handler(only: [0, 1]))) === 'new';
    },
    'a write waits for a slow server if no other one can take the second copy' => function () use ($nameOf, $servers) {
        request('twice', 'old', handler(only: [0, 1]));
        $handler = handler(only: [0, 1]);
        $handler->read('twice');
        // The first command must fail, or the server would carry it out late.
        poolOf([$servers[0]])->ask(["127.0.0.1:{$servers[0]->port}" => 'md ' . $nameOf('twice')]);
        $isStored = $servers[0]->slowFor(1, fn () => $handler->write('twice', 'both')) && $handler->close();
        return $isStored && request('twice', null, handler(only: [0])) === 'both';
    },
    'a write is not refused because a slow server has carried it out late' => function () use ($servers) {
        $handler = handler(only: [0, 1]);
        $handler->read('late');
        return $servers[0]->slowFor(1, fn () => $handler->write('late', 'own')) && $handler->close();
    },
    'the sessions of a slow server get their second copy' => function () use ($servers) {
        request('idle', 'kept', handler(only: [0]));
        $isDone = $servers[0]->slowFor(2, fn () => poolOf([$servers[0], $servers[1]])->restoreCopies());
        return $isDone && request('idle', null, handler(only: [1])) === 'kept';
    },
    'a request of a dead machine does not block the session' => function () {
        handler(webs: ['dead'])->read('six');
        $began = hrtime(true);
        return request('six') === '' && hrtime(true) - $began < 1e9;
    },
    'a request without its lock cannot overwrite a newer version' => function () {
        $late = handler(webs: ['dead']);
        $late->read('seven');
        request('seven', 'newer');
        return !$late->write('seven', 'late') && request('seven') === 'newer';
    },
    'a session of a former version is read until its time is over' => function () {
        raw("ms app.shop.eight 6 T60\r\nformer");
        $isOver = time() - (int) ini_get('session.gc_maxlifetime') - 1;
        return request('eight', null, handler(from: $isOver)) === '' && request('eight', null, handler(from: time())) === 'former';
    },
    'a session moves from the common memcached to that of its application' => function () use ($servers) {
        $own = new Server(21224);
        $moving = fn () => new SessionHandler(poolOf([$own]), str_repeat('a', 32), 'here', fn () => ['here'], time(), poolOf($servers));
        request('nine', 'common');
        $found = [request('nine', 'own', $moving()), request('nine', '', $moving()), request('nine', null, $moving())];
        $unsealed = request('eight', null, $moving());
        $own->signal(SIGKILL);
        return $found === ['common', 'own', ''] && $unsealed === 'former';
    },
];
$results = array_map(fn (Closure $rule) => $rule(), $rules);
foreach ($servers as $one) $one->signal(SIGKILL);
echo json_encode($results), "\n";
