/**
 * The PHP classes that find the copies of sessions. docs/architecture.md, section Sessions, has the rules. They use
 * memcached's meta commands: `mg` reads, `ms` stores, `md` deletes. `C` is the state that an item must still have, `F` a
 * number that is stored with it: the version of the session, and `T` the time until it is deleted.
 */
export const poolCode = String.raw`/** One memcached. After a failure, the same request does not ask it again, except after 'retryIfSlow'. */
final class CacheServer
{
    /** Within one network, a server answers in less than 1 ms. */
    private const CONNECT_SECONDS = 0.2;
    private const ANSWER_MICROSECONDS = 400_000;
    /** The time for a second try. A machine that is silent for longer leaves the list of servers. */
    private const RETRY_MICROSECONDS = 2_000_000;

    /** @var resource|false|null null before the first command, false after a failure */
    private $stream = null;
    /** The number of commands without an answer. */
    private int $open = 0;
    private bool $hasConnected = false;
    private bool $isRetried = false;

    /** @param string $name the host name and the port */
    public function __construct(private readonly string $name)
    {
    }

    /** Sends commands. 'receive' must be called before the next ones. */
    public function send(string ...$commands): void
    {
        if ($this->stream === null) {
            $this->stream = @stream_socket_client("tcp://$this->name", $code, $why, self::CONNECT_SECONDS);
            $this->hasConnected = $this->stream !== false;
            $microseconds = $this->isRetried ? self::RETRY_MICROSECONDS : self::ANSWER_MICROSECONDS;
            if ($this->stream) stream_set_timeout($this->stream, 0, $microseconds);
        }
        $this->open = count($commands);
        $text = implode("\r\n", $commands) . "\r\n";
        if ($this->stream && @fwrite($this->stream, $text) !== strlen($text)) $this->stream = false;
    }

    /**
     * Returns the answer to the last command: its code as 'is', each flag by its letter, and the value. Returns null if the
     * server does not answer.
     */
    public function receive(): ?array
    {
        for ($answer = null; $this->stream && $this->open > 0; $this->open -= 1) $answer = $this->next();
        return $this->stream ? $answer : null;
    }

    public function hasFailed(): bool
    {
        return $this->stream === false;
    }

    /**
     * Allows a second try with more time, if the server accepted the connection and then did not answer. Its machine is
     * probably overloaded, and it still has its sessions. Returns whether there is such a try.
     */
    public function retryIfSlow(): bool
    {
        if (!$this->hasFailed() || !$this->hasConnected || $this->isRetried) return false;
        [$this->stream, $this->isRetried] = [null, true];
        return true;
    }

    /** Returns the names of all sessions on this server, null if it does not answer, or false if its crawler is busy. */
    public function keys(int $tries = 20): array|false|null
    {
        // 'all' would leave out the items that the server moves between its lists meanwhile.
        $this->send('lru_crawler metadump hash');
        for ($keys = []; $this->stream && ($line = fgets($this->stream)) !== "END\r\n"; ) {
            if (str_starts_with((string) $line, 'BUSY') && $tries > 1) {
                // memcached also uses the crawler itself, to delete old items.
                usleep(100_000);
                return $this->keys($tries - 1);
            }
            if (preg_match('/^(BUSY|ERROR locked)/', (string) $line) === 1) return false;
            if (!str_starts_with((string) $line, 'key=')) $this->stream = false;
            elseif (preg_match('/^key=([0-9a-f]{64}) /', $line, $found) === 1) $keys[] = $found[1];
        }
        if ($this->retryIfSlow()) return $this->keys($tries);
        return $this->stream ? $keys : null;
    }

    private function next(): array
    {
        $line = (string) fgets($this->stream);
        $words = explode(' ', rtrim($line));
        $answer = ['is' => array_shift($words)];
        if ($answer['is'] === 'VA') {
            $bytes = (int) array_shift($words);
            $answer['value'] = substr((string) stream_get_contents($this->stream, $bytes + 2), 0, $bytes);
        }
        foreach ($words as $word) $answer[$word[0] ?? ''] = substr($word, 1);
        $isWhole = str_ends_with($line, "\r\n") && strlen($answer['value'] ?? '') === ($bytes ?? 0);
        if (!$isWhole) $this->stream = false;
        return $answer;
    }
}

/** The memcached servers of the cluster, and the copies of sessions on them. */
final class CachePool
{
    /** The number of copies of each session. */
    private const COPIES = 2;
    /** memcached takes a longer time for a date. */
    private const LONGEST_TIME_SECONDS = 30 * 86_400;

    /** @var array<string, CacheServer> by name */
    private readonly array $servers;

    /** @param list<string> $lines the lines of the file that the agent writes (sessions.ts) */
    public static function in(array $lines): self
    {
        return new self(array_combine(explode(',', trim($lines[1])), explode(',', trim($lines[2]))));
    }

    /**
     * Returns the same lines for the servers of one application. They run on the same machines.
     *
     * @param list<string> $lines
     * @return list<string>
     */
    public static function withPort(array $lines, int $port): array
    {
        return array_replace($lines, [1 => preg_replace('/:\d+/', ":$port", $lines[1])]);
    }

    /** @param array<string, string> $domains the failure domain of each server, or '', by the server's name */
    public function __construct(private readonly array $domains)
    {
        $names = array_keys($domains);
        $this->servers = array_combine($names, array_map(fn (string $name) => new CacheServer($name), $names));
    }

    /**
     * Sends commands to servers at the same time. Returns the answers of those that answer.
     *
     * @param array<string, string|list<string>> $commands by server
     * @return array<string, array>
     */
    public function ask(array $commands): array
    {
        foreach ($commands as $name => $command) $this->servers[$name]->send(...(array) $command);
        foreach ($commands as $name => $_) $answers[$name] = $this->servers[$name]->receive();
        return array_filter($answers ?? []);
    }

    /**
     * Sends a command to as many servers as a session has copies: first to 'places', then to the next best ones. A server
     * that does not answer is replaced by the next one.
     *
     * @param list<string> $places
     * @param \Closure(string): string $command returns the command for a server
     * @return array<string, array> the answers by server
     */
    public function askTwo(string $key, array $places, \Closure $command): array
    {
        $waiting = array_values(array_unique([...$places, ...$this->ranked($key)]));
        for ($answers = []; count($answers) < self::COPIES && $waiting !== []; ) {
            $next = array_splice($waiting, 0, self::COPIES - count($answers));
            $answers += $this->ask(array_combine($next, array_map($command, $next)));
        }
        return $answers;
    }

    /** Whether so many servers have failed during this request that both copies of a session may be on them. */
    public function isDown(): bool
    {
        return $this->isComplete(array_filter($this->servers, fn (CacheServer $server) => $server->hasFailed()));
    }

    /** Allows a second try for each slow server. Returns whether there is one. */
    public function retrySlow(): bool
    {
        return array_filter($this->servers, fn (CacheServer $server) => $server->retryIfSlow()) !== [];
    }

    /** Whether these are as many copies as a session should have. */
    public function isComplete(array $copies): bool
    {
        return count($copies) >= min(self::COPIES, count($this->servers));
    }

    /**
     * Reads the copies of a session. Returns the answers by server, the newest first.
     *
     * @param list<string>|null $places the servers that should have the copies. null: the best ones.
     * @param string $before a command for the same servers
     * @return array<string, array>
     */
    public function copies(string $key, ?array $places = null, string $before = 'mn'): array
    {
        $places ??= array_slice($this->ranked($key), 0, self::COPIES);
        $read = fn (array $names) => array_filter(
            $this->ask(array_fill_keys($names, [$before, "mg $key v f c t"])),
            fn (array $answer) => $answer['is'] === 'VA',
        );
        $copies = $read($places);
        // A copy may be missing or old, because its server was off. Then another server may have a newer one.
        if (!$this->isComplete($copies) || count(array_unique(array_column($copies, 'f'))) > 1) {
            $copies += $read(array_diff(array_keys($this->servers), $places));
        }
        uasort($copies, fn (array $a, array $b) => (int) $b['f'] <=> (int) $a['f']);
        $newest = array_keys(array_column($copies, 'f'), reset($copies)['f'] ?? null, true);
        // A slow server may have the only copy of the newest version. 'before' is not sent to it: it would confirm a lock that
        // the server has set too late, and that no request removes.
        return !$this->isComplete($newest) && $this->retrySlow() ? $this->copies($key, $places) : $copies;
    }

    /** Reads an item that a former version of muster stored. Returns the value that is valid for the longest time. */
    public function former(string $name): string
    {
        $found = $this->ask(array_fill_keys(array_keys($this->servers), "mg $name v t"));
        usort($found, fn (array $a, array $b) => (int) ($b['t'] ?? 0) <=> (int) ($a['t'] ?? 0));
        return $found[0]['value'] ?? '';
    }

    /**
     * Returns the command that stores a copy of a session, if the present copy still has this state.
     *
     * @param int $seconds how long the copy is valid
     * @param string|null $state null if there must be no copy
     */
    public function storing(string $key, string $value, int $version, int $seconds, ?string $state): string
    {
        $time = $seconds > self::LONGEST_TIME_SECONDS ? min(time() + $seconds, 2 ** 31 - 1) : $seconds;
        $condition = $state === null ? 'ME' : "C$state";
        return "ms $key " . strlen($value) . " F$version T$time c $condition\r\n$value";
    }

    /**
     * Puts the newest version of each session on its two servers, and deletes all other copies. This is needed after servers
     * have left, joined or lost their memory. Returns false if a server is busy, or has failed meanwhile.
     */
    public function restoreCopies(): bool
    {
        $answered = array_map(fn (CacheServer $server) => $server->keys(), $this->servers);
        if (in_array(false, $answered, true)) return false;
        $lists = array_filter($answered, is_array(...));
        $names = array_keys($lists);
        foreach (array_unique(array_merge(...array_values($lists))) as $key) {
            $copies = $this->copies($key, $names);
            if ($copies === []) continue;
            $newest = reset($copies);
            $seconds = max(1, (int) $newest['t']);
            $places = array_slice(array_intersect($this->ranked($key), $names), 0, self::COPIES);
            $old = array_filter($places, fn (string $name) => ($copies[$name]['f'] ?? '') !== $newest['f']);
            // If a request stores a newer version meanwhile, the servers refuse these commands.
            $state = fn (string $name) => $copies[$name]['c'] ?? null;
            $store = fn (string $name) => $this->storing($key, $newest['value'], (int) $newest['f'], $seconds, $state($name));
            $answers = $this->ask(array_combine($old, array_map($store, $old)));
            if (count($answers) < count($old)) return false;
            // A full server may have refused the copy.
            if (array_diff(array_column($answers, 'is'), ['HD']) !== []) continue;
            $others = array_diff_key($copies, array_flip($places));
            $this->ask(array_map(fn (array $copy) => "md $key C$copy[c]", $others));
        }
        return true;
    }

    /**
     * Returns the names of all servers in the order in which they should have the copies of a session. A server that leaves
     * or joins does not change the order of the others (rendezvous hashing).
     *
     * @return list<string>
     */
    public function ranked(string $key): array
    {
        $names = array_keys($this->servers);
        usort($names, fn (string $a, string $b) => strcmp(md5("$a $key"), md5("$b $key")));
        // The second copy is in another failure domain, if there is one.
        $apart = array_filter($names, fn (string $name) => $this->domains[$name] !== $this->domains[$names[0]]);
        return array_values(array_unique([$names[0], ...array_slice($apart, 0, 1), ...$names]));
    }
}
`;
