<?php
// memcached servers for the tests of the session handler.
declare(strict_types=1);

use Muster\CachePool;

/** A memcached of its own. It keeps its name when it is stopped and started again. */
final class Server
{
    private $process = null;

    public function __construct(public readonly int $port)
    {
        $this->start();
    }

    public function start(): void
    {
        $command = ['memcached', '-u', 'nobody', '-l', '127.0.0.1', '-p', (string) $this->port, '-U', '0', '-m', '64', '-I', '8m'];
        $this->process = proc_open($command, [], $pipes);
        while (!@fsockopen('127.0.0.1', $this->port)) usleep(1_000);
    }

    public function signal(int $signal): void
    {
        proc_terminate($this->process, $signal);
        if ($signal === SIGKILL) proc_close($this->process);
    }

    /** Runs 'work' while the server is slow: it answers nothing until this many new connections wait for it. */
    public function slowFor(int $connections, Closure $work): mixed
    {
        $this->signal(SIGSTOP);
        while (!proc_get_status($this->process)['stopped']) usleep(1_000);
        $watcher = pcntl_fork();
        while ($watcher === 0) {
            // For a listening socket (state 0A), the second queue is the number of connections that wait.
            $line = sprintf('/:%04X 00000000:0000 0A \w+:(\w+)/', $this->port);
            preg_match($line, file_get_contents('/proc/net/tcp'), $found);
            if (hexdec($found[1]) >= $connections) $this->signal(SIGCONT);
            usleep(1_000);
        }
        $result = $work();
        posix_kill($watcher, SIGKILL);
        pcntl_waitpid($watcher, $status);
        $this->signal(SIGCONT);
        return $result;
    }
}

/** @param list<Server> $servers */
function poolOf(array $servers): CachePool
{
    foreach ($servers as $one) $domains["127.0.0.1:$one->port"] = (string) ($one->port % 2);
    return new CachePool($domains);
}
