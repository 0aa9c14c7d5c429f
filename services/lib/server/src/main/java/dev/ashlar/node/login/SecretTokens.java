package dev.ashlar.node.login;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import dev.ashlar.access.login.AccessList.Kind;
import dev.ashlar.access.login.Verdict;
import dev.ashlar.access.login.Verdict.Identity;
import dev.ashlar.access.login.Verdict.Reason;
import dev.ashlar.access.token.TokenTable;
import dev.ashlar.common.Limits;

/**
 * Verifies the tokens that Kubernetes writes into Secrets. They never expire, so only the API server knows whether one is
 * still valid.
 *
 * <ol>
 *   <li>A token is reviewed only if it claims a name that has a line. The name that counts is the one in the response.
 *   <li>It is reviewed again each minute, until it has been unused for an hour.
 *   <li>Only a 401 revokes it. While the API server fails, a token that passed its last review keeps working.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class SecretTokens implements AutoCloseable {
    static final String ISSUER = "kubernetes/serviceaccount";
    static final long REVIEW_EVERY_MS = 60_000;
    static final long IDLE_MS = 3_600_000;

    /** How long a request waits for the review of a token that passed its last one, and of any other token. */
    private static final long KNOWN_WAIT_MS = 1_000;

    private static final long WAIT_MS = 5_000;
    private static final int THREADS = 4;
    private static final String FILE = "reviewed";

    /** Presents a token to the API server. Blocks, for a bounded time. */
    interface Reviewer {
        /** Returns the user name of the token, or empty after a 401. Throws after any other failure. */
        Optional<String> userOf(String token) throws IOException, InterruptedException;
    }

    private final Reviewer reviewer;
    private final Predicate<String> hasLine;
    private final SavedState saved;
    private final LongSupplier clockMs;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(Limits.VERIFICATIONS_MAX),
            Thread.ofPlatform().daemon().name("ashlar-review").factory());
    /** The names of the tokens that passed their last review, by the token's SHA-256. Read without the lock. */
    private final Map<String, String> passed = new ConcurrentHashMap<>();

    /** @param hasLine whether the file {@code access} has a name */
    SecretTokens(Reviewer reviewer, Predicate<String> hasLine, SavedState saved, LongSupplier clockMs) {
        this.reviewer = reviewer;
        this.hasLine = hasLine;
        this.saved = saved;
        this.clockMs = clockMs;
        threads.allowCoreThreadTimeOut(true);
        saved.read(FILE)
                .lines()
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields.length == 2)
                .forEach(fields -> passed.put(fields[0], fields[1]));
    }

    /** @param claimedUser the token's unverified claim {@code sub} */
    CompletableFuture<Verdict> verify(String token, Object claimedUser) {
        Optional<String> claimed = Issuer.account(claimedUser).map(Kind.SERVICE_ACCOUNT_SECRET::of);
        if (claimed.filter(hasLine).isEmpty()) {
            return CompletableFuture.completedFuture(
                    Reason.FORBIDDEN.because(
                            "a token from a Secret needs a line serviceaccount-secret:NAMESPACE/NAME in the file access, and TLS"));
        }
        Login login = new Login(token);
        return login.review()
                .completeOnTimeout(
                        false, passed.containsKey(login.hash) ? KNOWN_WAIT_MS : WAIT_MS, TimeUnit.MILLISECONDS)
                .thenApply(isAnswered -> {
                    String name = passed.get(login.hash);
                    if (name != null) {
                        return new Identity(name, List.of(), Long.MAX_VALUE, login);
                    }
                    return isAnswered
                            ? Reason.INVALID.because("Kubernetes does not accept the token; its Secret may be deleted")
                            : Reason.UNAVAILABLE.because("Kubernetes' API server did not confirm the token, and this"
                                    + " process has not seen it before. Nothing was changed");
                });
    }

    /** One token in use. It starts its own reviews when the cache of logins asks whether it is still valid. */
    private final class Login implements LongPredicate {
        private final String token;
        private final String hash;
        private volatile long reviewedMs;
        private volatile boolean isInReview;

        Login(String token) {
            this.token = token;
            this.hash = TokenTable.proof(token);
        }

        @Override
        public boolean test(long idleMs) {
            String name = passed.get(hash);
            if (name == null || !hasLine.test(name) || idleMs >= IDLE_MS) {
                return false;
            }
            if (!isInReview && Math.abs(clockMs.getAsLong() - reviewedMs) >= REVIEW_EVERY_MS) {
                var unused = review();
            }
            return true;
        }

        /** Starts a review. The result says whether the API server has given a definite response. */
        CompletableFuture<Boolean> review() {
            reviewedMs = clockMs.getAsLong();
            isInReview = true;
            try {
                return CompletableFuture.supplyAsync(this::reviewNow, threads);
            } catch (RejectedExecutionException full) {
                isInReview = false;
                return CompletableFuture.completedFuture(false);
            }
        }

        private boolean reviewNow() {
            try {
                record(hash, reviewer.userOf(token).flatMap(Issuer::account).map(Kind.SERVICE_ACCOUNT_SECRET::of));
                return true;
            } catch (IOException unavailable) {
                return false;
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                return false;
            } finally {
                isInReview = false;
            }
        }
    }

    /** Records the result of a review: the token's name, or empty if it is revoked. */
    private synchronized void record(String hash, Optional<String> name) {
        if (name.equals(Optional.ofNullable(passed.get(hash)))) {
            return;
        }
        if (name.isPresent() && passed.size() >= Limits.TOKENS_MAX) {
            // Forget a token of the name that has the most, so that one team cannot displace the others.
            Map<String, Long> counts =
                    passed.values().stream().collect(Collectors.groupingBy(each -> each, Collectors.counting()));
            passed.values()
                    .remove(Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                            .getKey());
        }
        passed.compute(hash, (_, _) -> name.orElse(null));
        saved.write(
                FILE,
                passed.entrySet().stream()
                        .map(each -> each.getKey() + " " + each.getValue() + "\n")
                        .collect(Collectors.joining()));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
