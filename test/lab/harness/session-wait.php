<?php
// A page begins while a lost machine is still in the list of web servers, and has the lock of the session.
// Arguments: the file of the session handler, and the file with that list.
declare(strict_types=1);

require __DIR__ . '/session-servers.php';
[, $handler, $list] = $argv;
$server = new Server(21225);
$key = str_repeat('a', 32);
$setWebs = fn (string $webs) => file_put_contents($list, "memcached\n127.0.0.1:$server->port\n\n$webs\n");

mkdir(dirname($list), recursive: true);
$setWebs('here,lost');
$_SERVER['MUSTER_SESSIONS_KEY'] = bin2hex($key);
require $handler;
poolOf([$server])->ask(["127.0.0.1:$server->port" => 'ms ' . hash_hmac('sha256', 'one', $key) . ".lock 4 T0\r\nlost"]);
$setWebs('here');

session_id('one');
echo session_start(['use_strict_mode' => 0, 'read_and_close' => true]) ? 'started' : 'locked';
unlink($list);
$server->signal(SIGKILL);
