/** The PHP class that is the session handler of applications. docs/architecture.md, section Sessions, has the rules. */
export const handlerCode = String.raw`/**
 * Stores each session on two servers, encrypted with the key of the application. One request at a time has a session:
 * it holds a lock on both servers.
 */
final class SessionHandler implements \SessionHandlerInterface, \SessionUpdateTimestampHandlerInterface
{
    /** How long a request waits for another request of the same visitor. */
    private const WAIT_SECONDS = 30;
    /** The time of a lock until its request confirms it. A server that was paused may lock for a request that gave up. */
    private const UNCONFIRMED_SECONDS = 2;
    /** memcached's limit of 8 MiB for an item includes its name and some numbers. */
    private const LARGEST_BYTES = 8 * 1024 * 1024 - 1024;

    /** The content of a session that has ended. PHP never writes it. */
    private const ENDED = "\0";

    /** The name of the open session in memcached. */
    private string $key = '';
    /** @var array<string, string> the states of the locks that this request holds, by server */
    private array $locks = [];
    /** @var array<string, string|null> the states of the copies of the open session, by server */
    private array $copies = [];
    /** The version of the open session. 0: it does not exist. */
    private int $version = 0;

    /**
     * @param string $secret 32 bytes that only this application has
     * @param string $self this web server
     * @param \Closure(): list<string> $webs returns the web servers whose locks are valid now
     * @param int $from since when the application uses this handler, in seconds since 1970
     * @param CachePool|null $common the servers of all applications, while sessions move from there to 'pool'
     */
    public function __construct(
        private readonly CachePool $pool,
        #[\SensitiveParameter] private readonly string $secret,
        private readonly string $self,
        private readonly \Closure $webs,
        private readonly int $from,
        private readonly ?CachePool $common = null,
    ) {
    }

    public function open(string $path, string $name): bool
    {
        return true;
    }

    public function read(string $id): string|false
    {
        $key = $this->keyOf($id);
        if (!$this->lock($key)) return false;
        $confirm = "mg $key.lock T" . ini_get('memcached.sess_lock_expire');
        $copies = $this->pool->copies($key, array_keys($this->locks), $confirm);
        [$this->version, $data] = $this->newest($key, $copies);
        // An empty session would replace the stored one.
        if ($data === null && $this->pool->isDown()) {
            $this->close();
            return false;
        }
        $this->copies = array_map(fn (array $copy) => $copy['c'], $copies);
        return $data === self::ENDED ? '' : $data ?? $this->former($id);
    }

    public function write(string $id, string $data): bool
    {
        if ($this->keyOf($id) !== $this->key || strlen($data) > self::LARGEST_BYTES) return false;
        // A server that is off may have an old copy with this id. The time is higher than any version before.
        $version = $this->version === 0 ? time() : $this->version + 1;
        $value = $this->seal($data, $version);
        $seconds = max(1, (int) ini_get('session.gc_maxlifetime'));
        $store = fn (string $name) => $this->pool->storing($this->key, $value, $version, $seconds, $this->copies[$name] ?? null);
        do {
            $answers = $this->pool->askTwo($this->key, array_keys($this->locks), $store);
            $saved = $this->states($answers);
            $this->copies = $saved + $this->copies;
            $changed = array_filter($answers, fn (array $answer) => in_array($answer['is'], ['NS', 'EX', 'NF'], true));
            foreach ($this->pool->ask(array_map(fn () => "mg $this->key v f c", $changed)) as $name => $now) {
                // Another request has the session now, because the lock of this one has ended. But a slow server may also
                // have carried out the first try of this write.
                if ((int) ($now['f'] ?? 0) > $this->version && $now['value'] !== $value) return false;
                $this->copies[$name] = $now['c'] ?? null;
            }
        } while ($changed !== [] || (!$this->pool->isComplete($saved) && $this->pool->retrySlow()));
        if ($this->pool->isComplete($saved)) {
            $others = array_filter(array_diff_key($this->copies, $saved));
            $this->pool->ask(array_map(fn (string $state) => "md $this->key C$state", $others));
            $this->copies = $saved;
        }
        $this->version = $version;
        return $saved !== [];
    }

    /** PHP calls this if the content has not changed. Storing it again also restores a missing copy. */
    public function updateTimestamp(string $id, string $data): bool
    {
        return $this->write($id, $data);
    }

    /** An ended session stays stored. So an old copy does not bring it back. */
    public function destroy(string $id): bool
    {
        return $this->write($id, self::ENDED);
    }

    public function validateId(string $id): bool
    {
        $key = $this->keyOf($id);
        $data = $this->newest($key, $this->pool->copies($key))[1];
        if ($data !== null) return $data !== self::ENDED;
        // PHP would replace the id of a visitor whose session cannot be read now.
        return $this->pool->isDown() || $this->former($id) !== '';
    }

    public function close(): bool
    {
        $this->pool->ask(array_map(fn (string $state) => "md $this->key.lock C$state", $this->locks));
        $this->locks = [];
        $this->key = '';
        return true;
    }

    /** memcached deletes sessions itself when their time is over. */
    public function gc(int $seconds): int|false
    {
        return 0;
    }

    /** memcached lists the names for each client. So the name does not show the id of the session. */
    private function keyOf(string $id): string
    {
        return hash_hmac('sha256', $id, $this->secret);
    }

    /**
     * Locks a session on the servers of its copies. If one of them fails, the other one still has the lock. Returns false if
     * no server answers, or if other requests have the session for too long.
     */
    private function lock(string $key): bool
    {
        // session_reset() reads the open session again.
        if ($key === $this->key) return true;
        $this->close();
        $lock = "ms $key.lock " . strlen($this->self) . ' ME T' . self::UNCONFIRMED_SECONDS . " c\r\n$this->self";
        for ($until = time() + self::WAIT_SECONDS; time() < $until; usleep(random_int(20_000, 100_000))) {
            $this->key = $key;
            $busy = null;
            // One after the other: so one of several requests gets the first lock, and the others wait for it.
            foreach ($this->pool->ranked($key) as $name) {
                $answer = $this->pool->ask([$name => $lock])[$name] ?? null;
                if (($answer['is'] ?? '') === 'HD') $this->locks[$name] = $answer['c'];
                elseif ($answer !== null) $busy = $name;
                if ($busy !== null || $this->pool->isComplete($this->locks)) break;
            }
            if ($busy === null && $this->locks !== []) return true;
            $this->close();
            if ($busy === null) return false;
            $this->unlockForDead($key, $busy);
        }
        return false;
    }

    /** The requests of a dead machine have ended. Their locks have not. */
    private function unlockForDead(string $key, string $server): void
    {
        $lock = $this->pool->ask([$server => "mg $key.lock v c"])[$server] ?? [];
        if (!isset($lock['value']) || in_array($lock['value'], ($this->webs)(), true)) return;
        $this->pool->ask([$server => "md $key.lock C$lock[c]"]);
    }

    /** The states of the items that were stored, by server. */
    private function states(array $answers): array
    {
        return array_map(fn (array $one) => $one['c'], array_filter($answers, fn (array $one) => $one['is'] === 'HD'));
    }

    /** Returns the version and the content of the newest copy that this application has written, or 0 and null. */
    private function newest(string $key, array $copies): array
    {
        foreach ($copies as $copy) {
            $data = $this->unseal($key, $copy);
            if ($data !== null) return [(int) $copy['f'], $data];
        }
        return [0, null];
    }

    /**
     * Former versions of muster stored sessions in the common memcached, and at first without encryption. These are valid until
     * their time is over.
     */
    private function former(string $id): string
    {
        $key = $this->keyOf($id);
        $sealed = $this->newest($key, $this->common?->copies($key) ?? [])[1];
        if ($sealed !== null) return $sealed === self::ENDED ? '' : $sealed;
        $isOver = time() > $this->from + (int) ini_get('session.gc_maxlifetime');
        if ($isOver || preg_match('/^[a-zA-Z0-9,-]{1,200}$/D', $id) !== 1) return '';
        $name = ini_get('memcached.sess_prefix') . $id;
        return $this->pool->former($name) ?: $this->common?->former($name) ?? '';
    }

    /** The content is valid only for this session and this version. */
    private function seal(string $data, int $version): string
    {
        $nonce = random_bytes(SODIUM_CRYPTO_AEAD_XCHACHA20POLY1305_IETF_NPUBBYTES);
        $place = "$this->key $version";
        return $nonce . sodium_crypto_aead_xchacha20poly1305_ietf_encrypt($data, $place, $nonce, $this->secret);
    }

    /** Returns null if this application has not written the copy for this session. */
    private function unseal(string $key, array $copy): ?string
    {
        $length = SODIUM_CRYPTO_AEAD_XCHACHA20POLY1305_IETF_NPUBBYTES;
        if (strlen($copy['value']) < $length) return null;
        [$nonce, $sealed] = [substr($copy['value'], 0, $length), substr($copy['value'], $length)];
        $data = sodium_crypto_aead_xchacha20poly1305_ietf_decrypt($sealed, "$key $copy[f]", $nonce, $this->secret);
        return $data === false ? null : $data;
    }
}
`;
