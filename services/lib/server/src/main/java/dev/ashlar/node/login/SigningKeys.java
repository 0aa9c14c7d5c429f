package dev.ashlar.node.login;

import java.io.IOException;
import java.security.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.lang.JoseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.access.token.TokenTable;
import dev.ashlar.common.cluster.ClusterView;

/**
 * The public keys of one issuer.
 *
 * <ol>
 *   <li>They are fetched every five minutes, and every ten seconds after a failure, or every second while there are
 *       none. The previous keys stay in use until a fetch succeeds, also across a restart.
 *   <li>A key is dropped once it has been missing for ten seconds, so that one incomplete response ends no stream.
 *   <li>A token with an unknown key causes a further fetch, at most every ten seconds. Once a fetch has not found that
 *       key, the token is invalid.
 *   <li>Each issuer has its own thread, so one that hangs does not delay the tokens of another.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class SigningKeys implements AutoCloseable {
    static final long REFRESH_MS = 300_000;
    static final long RETRY_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);
    private static final long TICK_MS = 1_000;
    private static final int PROBLEM_CHARS_MAX = 250;
    private static final int UNKNOWN_KEYS_MAX = 1_024;

    /** Fetches a JSON Web Key Set (RFC 7517). Blocks, for a bounded time. */
    interface Source {
        String fetch() throws IOException, InterruptedException;
    }

    private record Keys(List<JsonWebKey> all, Set<Key> publicKeys) {
        Keys(List<JsonWebKey> all) {
            this(List.copyOf(all), all.stream().map(JsonWebKey::getKey).collect(Collectors.toUnmodifiableSet()));
        }
    }

    private final String owner;
    private final String fileName;
    private final Source source;
    private final SavedState saved;
    private final LongSupplier clockMs;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("ashlar-signing-keys").factory());

    private volatile Keys keys = new Keys(List.of());
    /** Why the last fetch failed; empty if it succeeded. */
    private volatile Optional<String> problem = Optional.empty();

    private CompletableFuture<Void> fetch = CompletableFuture.completedFuture(null);
    private long fetchedMs;
    private long demandedMs;
    /** Successful fetches. */
    private long fetches;
    /** The keys in use that the last fetch has not found, each with the time of the first such fetch. */
    private Map<Key, Long> missingSinceMs = Map.of();
    /** The hashes of the key IDs that have matched no key, each with the number of {@link #fetches} before that. */
    private final SequencedMap<String, Long> unknown = new LinkedHashMap<>(16, 0.75f, true);

    /**
     * Loads the saved keys, and starts fetching.
     *
     * @param owner names the issuer in messages, and selects its saved keys
     */
    SigningKeys(String owner, Source source, SavedState saved, LongSupplier clockMs) {
        this.owner = owner;
        this.fileName = "keys-" + TokenTable.proof(owner);
        this.source = source;
        this.saved = saved;
        this.clockMs = clockMs;
        String json = saved.read(fileName);
        try {
            keys = json.isEmpty() ? keys : parse(json);
        } catch (IOException damaged) {
            LOG.warn("the saved signing keys of {} are ignored: {}", owner, damaged.getMessage());
        }
        startFetch();
        var unused = thread.scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private static Keys parse(String json) throws IOException {
        List<JsonWebKey> all;
        try {
            // jose4j skips the keys whose type it does not know.
            all = new JsonWebKeySet(json)
                    .getJsonWebKeys().stream()
                            .filter(PublicJsonWebKey.class::isInstance)
                            .toList();
        } catch (JoseException | RuntimeException malformed) {
            throw new IOException("the response is no JSON Web Key Set", malformed);
        }
        if (all.isEmpty()) {
            throw new IOException("the key set has no public key");
        }
        return new Keys(all);
    }

    private synchronized void tick() {
        // A new pod may be faster than its NetworkPolicy, and refuses every login until it has keys.
        long retryMs = keys.all().isEmpty() ? TICK_MS : RETRY_MS;
        if (Math.abs(clockMs.getAsLong() - fetchedMs)
                >= (problem.isEmpty() && missingSinceMs.isEmpty() ? REFRESH_MS : retryMs)) {
            startFetch();
        }
    }

    /**
     * Fetches the keys for a token whose key is unknown, unless that was done recently. The result says whether a fetch has
     * looked for that key, so that its absence is definite. The future never fails.
     *
     * @param keyId the token's key ID, or the whole token if it has none
     */
    synchronized CompletableFuture<Boolean> refresh(String keyId) {
        boolean wasLookedFor = noteUnknown(keyId) < fetches;
        // After a failure the retries are frequent enough, and a request should not wait for an issuer that may hang.
        if (problem.isPresent() || (fetch.isDone() && Math.abs(clockMs.getAsLong() - demandedMs) < RETRY_MS)) {
            return CompletableFuture.completedFuture(problem.isEmpty() && wasLookedFor);
        }
        if (fetch.isDone()) {
            demandedMs = clockMs.getAsLong();
            startFetch();
        }
        return fetch.thenApply(_ -> problem.isEmpty());
    }

    /** Returns the number of fetches before a key ID was first found unknown. */
    private long noteUnknown(String keyId) {
        long fetchesBefore = unknown.computeIfAbsent(TokenTable.proof(keyId), _ -> fetches);
        if (unknown.size() > UNKNOWN_KEYS_MAX) {
            unknown.pollFirstEntry();
        }
        return fetchesBefore;
    }

    /** Replaces the keys with those of a fetch, plus those that have only just gone missing. */
    private synchronized void replace(Keys fetched) {
        List<JsonWebKey> all = new ArrayList<>(fetched.all());
        Map<Key, Long> missing = new HashMap<>();
        for (JsonWebKey key : keys.all()) {
            if (fetched.publicKeys().contains(key.getKey())) {
                continue;
            }
            long sinceMs = missingSinceMs.getOrDefault(key.getKey(), fetchedMs);
            if (Math.abs(fetchedMs - sinceMs) < RETRY_MS) {
                all.add(key);
                missing.put(key.getKey(), sinceMs);
            } else if (key.getKeyId() != null) {
                noteUnknown(key.getKeyId());
            }
        }
        keys = new Keys(all);
        missingSinceMs = missing;
        fetches++;
    }

    private synchronized void startFetch() {
        if (fetch.isDone()) {
            fetchedMs = clockMs.getAsLong();
            fetch = CompletableFuture.runAsync(this::fetchNow, thread);
        }
    }

    private void fetchNow() {
        try {
            Set<Key> before = keys.publicKeys();
            replace(parse(source.fetch()));
            if (!keys.publicKeys().equals(before)) {
                saved.write(fileName, new JsonWebKeySet(keys.all()).toJson());
            }
            if (problem.isPresent()) {
                LOG.info("the signing keys of {} can be fetched again", owner);
            }
            problem = Optional.empty();
        } catch (IOException | RuntimeException failed) {
            boolean isNew = problem.isEmpty();
            String why = String.valueOf(failed.getMessage()).replaceAll("[^ -~]", "?");
            problem = Optional.of(why.substring(0, Math.min(why.length(), PROBLEM_CHARS_MAX)));
            if (isNew) {
                LOG.warn(warning().orElseThrow());
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    List<JsonWebKey> all() {
        return keys.all();
    }

    /** Whether the issuer still publishes a key. */
    boolean has(Key key) {
        return keys.publicKeys().contains(key);
    }

    String owner() {
        return owner;
    }

    /** The failure of the last fetch, in the form of the cluster's warnings. */
    Optional<String> warning() {
        return problem.map(why -> keys.all().isEmpty()
                ? ClusterView.LOGINS_BROKEN + "the signing keys of " + owner
                        + " cannot be fetched, so its tokens are refused: " + why
                : "login_keys_outdated: the signing keys of " + owner
                        + " cannot be fetched, so only tokens with known keys work: " + why);
    }

    /** Interrupts a fetch and waits for its end, so that no keys are saved afterwards. */
    @Override
    public void close() {
        thread.shutdownNow();
        thread.close();
    }
}
