package dev.ashlar.client.http;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import dev.ashlar.client.error.UnreachableException;

/**
 * The retry loop of one call.
 *
 * <ol>
 *   <li>The {@link Route} lists the servers to try in each round. Rounds repeat until the timeout. While the round has
 *       another server, an attempt gets a third of the time that is left, so that a server which hangs does not use up
 *       all of it.
 *   <li>If a server cannot be reached, drops the connection or returns a retryable error ({@link Verdict}), the next
 *       server is tried. Once a round, the server that {@code Ashlar-Leader} names goes first.
 *   <li>Between rounds there is a pause that doubles, with jitter, and is never shorter than {@code Retry-After}. No
 *       round begins just before the timeout, which would cut off a write and needlessly make its outcome unknown. The
 *       call of an {@linkplain ApiClient#impatient impatient} client ends after the first round in which no server
 *       could be reached. Every call ends when its client is closed.
 *   <li>A request whose token is refused is sent again if the {@link TokenSource} has a new one.
 *   <li>Any other response is final, with one exception (promise S4 in docs/architecture.md): a write may have been
 *       applied if one of its attempts lost its connection or had an unknown outcome. Then only a response that also
 *       holds for that attempt ({@link Verdict#DECIDED}) settles the outcome. Without such a response the outcome is
 *       unknown, whatever error a later attempt got.
 *   <li>Once the {@link RetryAge} of a write is late, an attempt asks only for the stored response. If the store has
 *       none, or does not know that request, the outcome is unknown.
 * </ol>
 */
final class Attempts {
    private static final long PAUSE_MS_MIN = 100;
    private static final long PAUSE_MS_MAX = 1_000;
    private static final long TRY_MS_MIN = 1_000;
    private static final long LAST_TRY_MS = 500;
    private static final String TOO_LATE =
            "it was not sent again, since a retry after " + RetryAge.LATE_MS / 1_000 + " s could be applied twice.";

    private final Transport transport;
    private final Connection connection;
    private final boolean patient;
    private final CountDownLatch closed;
    private final Call call;
    private final Route route;
    private final Optional<RetryAge> age;
    private final Runnable onFailure;
    private final long lastTryMs;
    private final Failures failures = new Failures();
    private Optional<Answer> later = Optional.empty();
    private Optional<String> unknown = Optional.empty();
    private long deadlineNanos;
    private boolean arrived;
    private boolean timedOut;

    /**
     * @param closed a latch that is released when the client is closed
     * @param age empty for a call without idempotency keys
     * @param onFailure runs after each attempt that has failed in a way that allows a retry
     */
    Attempts(
            Transport transport,
            Connection connection,
            boolean patient,
            CountDownLatch closed,
            Call call,
            Route route,
            Optional<RetryAge> age,
            Runnable onFailure) {
        this.transport = transport;
        this.connection = connection;
        this.patient = patient;
        this.closed = closed;
        boolean isRepeated = call.headers().containsKey(IdempotencyKeys.REPEATED);
        if (isRepeated) {
            IdempotencyKeys.timeMs(call.idempotencyKey().orElseThrow()).ifPresent(age.orElseThrow()::repeats);
        }
        this.call = isRepeated ? call.without(IdempotencyKeys.REPEATED) : call;
        this.age = age;
        this.route = route;
        this.onFailure = onFailure;
        Duration timeout = route.timeLimit()
                .filter(limit -> limit.compareTo(connection.timeout()) < 0)
                .orElse(connection.timeout());
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
        this.lastTryMs = Math.min(LAST_TRY_MS, timeout.toMillis() / 4);
    }

    Answer run() throws InterruptedException {
        long attemptMs = route.attemptLimit().orElse(connection.timeout()).toMillis();
        for (int rounds = 0; ; rounds++) {
            arrived = false;
            timedOut = false;
            Optional<Answer> answer = round(attemptMs);
            if (answer.isPresent()) {
                return checked(answer.get());
            }
            if (timedOut) {
                attemptMs = Math.min(2 * attemptMs, leftMs());
            }
            long pauseMs = pauseMs(rounds);
            if (!arrived && !patient) {
                throw nobody();
            }
            if (leftMs() - pauseMs < lastTryMs) {
                return checked(later.orElseThrow(this::nobody));
            }
            if (closed.await(pauseMs, TimeUnit.MILLISECONDS)) {
                throw unknown.<RuntimeException>map(why -> Problem.unknown(call, why))
                        .orElseGet(() -> new UnreachableException("the client was closed.", false));
            }
        }
    }

    private Optional<Answer> round(long attemptMs) throws InterruptedException {
        Deque<URI> round = new ArrayDeque<>(route.round());
        boolean followed = false;
        while (!round.isEmpty() && leftMs() > 0 && closed.getCount() > 0) {
            if (unknown.isPresent() && !call.isRepeatable()) {
                throw Problem.unknown(call, unknown.get());
            }
            URI endpoint = round.removeFirst();
            long leftMs = leftMs();
            long limitMs = round.isEmpty() ? leftMs : shareMs(leftMs);
            Optional<String> token = connection.bearer();
            boolean isReplay = beginAttempt();
            try {
                Answer answer = transport.send(
                        endpoint,
                        isReplay ? call.replay() : call,
                        Duration.ofMillis(Math.max(1, Math.min(limitMs, attemptMs))));
                arrived = true;
                route.answered(endpoint, answer);
                if (Problem.refusesToken(answer) && awaitNewToken(token)) {
                    later = Optional.of(answer);
                    round.addFirst(endpoint);
                    continue;
                }
                Verdict verdict = Verdict.of(answer);
                if (isReplay && !isStored(answer) && !mayBeStoredElsewhere(answer)) {
                    throw Problem.unknown(
                            call,
                            TOO_LATE + " The request for its stored response got: "
                                    + Problem.parse(answer).detail());
                }
                if (call.writes() && verdict.leavesUnknown()) {
                    becomesUnknown(Problem.parse(answer).detail());
                }
                if (!verdict.comesLater()) {
                    return Optional.of(answer);
                }
                later = Optional.of(answer);
                report(endpoint, "status " + answer.status());
                if (!followed) {
                    followed = true;
                    leaderOf(answer).filter(leader -> !leader.equals(endpoint)).ifPresent(round::addFirst);
                }
            } catch (IOException failure) {
                timedOut |= failure instanceof HttpTimeoutException;
                route.failed(endpoint);
                report(endpoint, Failures.reason(failure));
                failures.add(endpoint, failure);
                if (!Failures.neverArrived(failure)) {
                    arrived = true;
                    if (call.writes()) {
                        becomesUnknown("the connection was lost: " + failures + ".");
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Returns whether the attempt must ask for the stored response only. Throws if the call cannot do that. */
    private boolean beginAttempt() {
        age.ifPresent(RetryAge::attemptBegins);
        if (age.isEmpty() || !age.get().isLate()) {
            return false;
        }
        if (call.idempotencyKey().isEmpty()) {
            throw Problem.unknown(call, TOO_LATE);
        }
        becomesUnknown(TOO_LATE);
        return true;
    }

    private void becomesUnknown(String why) {
        unknown = unknown.or(() -> Optional.of(why));
        age.ifPresent(RetryAge::outcomeIsUnknown);
    }

    /** Whether a response to a replay is the stored one. Any other error may be about the replay itself. */
    private static boolean isStored(Answer answer) {
        return answer.ok() || answer.status() == 412 || Problem.isNotFound(answer);
    }

    /** Whether another attempt of a replay may succeed. A store that has no response says {@code timeout}. */
    private static boolean mayBeStoredElsewhere(Answer answer) {
        return Verdict.of(answer).comesLater() && !Problem.parse(answer).code().equals("timeout");
    }

    /** Whether there is a new token. The wait does not count against the timeout, since a person may have to log in. */
    private boolean awaitNewToken(Optional<String> refused) {
        long beganNanos = System.nanoTime();
        boolean replaced = connection.hasReplaced(refused);
        deadlineNanos += System.nanoTime() - beganNanos;
        return replaced;
    }

    private void report(URI endpoint, String reason) {
        onFailure.run();
        Log.get()
                .log(
                        Level.DEBUG,
                        () -> call.method() + " " + call.path() + " has failed at " + endpoint + ": " + reason);
    }

    /** The time limit for a server that is not the last of its round. */
    static long shareMs(long leftMs) {
        return Math.min(leftMs, Math.max(TRY_MS_MIN, leftMs / 3));
    }

    private Answer checked(Answer answer) {
        if (unknown.isPresent() && Verdict.of(answer) != Verdict.DECIDED) {
            throw Problem.unknown(call, unknown.get());
        }
        if (answer.ok() && !isOfAshlar(answer)) {
            throw unknown.<RuntimeException>map(why -> Problem.unknown(call, why))
                    .orElseGet(() -> JsonValue.notUnderstood(answer));
        }
        return new Answer(answer.from(), answer.status(), answer.headers(), answer.body(), unknown.isPresent());
    }

    /**
     * Whether a success is that of an Ashlar server, and not of an ingress or a login page that serves every path. A
     * value may be anything and a deletion has no body, so those must have a revision. Other responses of the API are
     * never HTML.
     */
    private boolean isOfAshlar(Answer answer) {
        String path = call.path();
        if (path.startsWith("/v1/kv/")
                || (path.startsWith("/v1/locks/") && call.method().equals("DELETE"))) {
            return !answer.header("Ashlar-Revision").isEmpty();
        }
        return !(path.startsWith("/v1/") && answer.header("Content-Type").startsWith("text/html"));
    }

    private RuntimeException nobody() {
        return unknown.<RuntimeException>map(why -> Problem.unknown(call, why)).orElseGet(failures::nobody);
    }

    private static Optional<URI> leaderOf(Answer answer) {
        String named = answer.header("Ashlar-Leader");
        return named.isEmpty()
                ? Optional.empty()
                : Optional.of(Endpoints.parse(named).get(0));
    }

    private long pauseMs(int rounds) {
        long ownMs = Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN << Math.min(rounds, 10));
        long askedMs = later.map(Attempts::retryAfterMs).orElse(0L);
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return askedMs == 0 ? random.nextLong(ownMs / 2, ownMs + 1) : askedMs + random.nextLong(PAUSE_MS_MIN);
    }

    private static long retryAfterMs(Answer answer) {
        String seconds = answer.header("Retry-After");
        return seconds.matches("\\d{1,4}") ? Long.parseLong(seconds) * 1_000 : 0;
    }

    private long leftMs() {
        return (deadlineNanos - System.nanoTime()) / 1_000_000;
    }
}
