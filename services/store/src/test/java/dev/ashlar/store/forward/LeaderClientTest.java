package dev.ashlar.store.forward;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.store.forward.Failure.Kind;
import dev.ashlar.store.forward.SimulatedStore.Sent;

import static dev.ashlar.store.forward.SimulatedStore.OK;
import static org.assertj.core.api.Assertions.assertThat;

class LeaderClientTest {
    private static final long PAUSE_MS = 300;

    private final SimulatedStore store = new SimulatedStore();
    private final List<Sent> sent = store.sent;

    private static Kind kindOf(Result<String> result) {
        assertThat(result).isInstanceOf(Result.Failed.class);
        return ((Result.Failed<String>) result).failure().kind();
    }

    private Future<List<Result<String>>> sendAll(String... requests) {
        Future<List<Result<String>>> results =
                store.client.sendAll(store, 0, List.of(requests), LeaderClient.NEVER_CANCELLED);
        store.pass(0);
        return results;
    }

    /** Puts as many batches in flight as make further calls wait. */
    private void fillWindow() {
        IntStream.range(0, Batcher.IN_FLIGHT_MAX).forEach(i -> store.send("first" + i));
    }

    // ---- Batches

    @Test
    void requestsThatArriveWhileOthersAreInFlightLeaveTogether() {
        List<Future<Result<String>>> results =
                Stream.of("a", "b", "c", "d", "e").map(store::send).toList();
        assertThat(sent).extracting(Sent::requests).containsExactly(List.of("a"), List.of("b"));

        sent.getFirst().succeed();
        assertThat(sent.getLast().requests()).containsExactly("c", "d", "e");
        assertThat(results).extracting(Future::isComplete).containsExactly(true, false, false, false, false);

        sent.getLast().respond(List.of(OK, "DISK_FULL", OK));
        assertThat(results.get(2).result()).isEqualTo(new Result.Served<>("c", "a"));
        assertThat(kindOf(results.get(3).result())).isEqualTo(Kind.DISK_FULL);
        assertThat(results.get(4).result()).isEqualTo(new Result.Served<>("e", "a"));
        assertThat(results.get(1).isComplete()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"big", "list"})
    void aLargeOrSlowRequestNeitherWaitsForSmallOnesNorDelaysThem(String request) {
        IntStream.range(0, 5).forEach(i -> store.send(request + i));
        fillWindow();
        store.send(request);

        assertThat(sent)
                .hasSize(6 + Batcher.IN_FLIGHT_MAX)
                .allMatch(message -> message.requests().size() == 1);
    }

    @Test
    void readsDoNotWaitBehindWrites() {
        fillWindow();

        store.send("get");

        assertThat(sent.getLast().requests()).containsExactly("get");
    }

    @Test
    void aKeepAliveNeitherWaitsBehindOtherWritesNorSharesTheirMessage() {
        fillWindow();
        store.send("put");

        store.send("keep-alive");

        assertThat(sent.getLast().requests()).containsExactly("keep-alive");
    }

    @Test
    void aKeyspaceNeitherWaitsBehindAnotherNorSharesItsMessage() {
        fillWindow();
        store.send("put");

        store.send("put@2");

        assertThat(sent.getLast().requests()).containsExactly("put@2");
    }

    @Test
    void floodingKeyspacesLeaveConnectionsForOthersAndLoseNoRequest() {
        List<Future<Result<String>>> flood = IntStream.range(0, 3_000)
                .mapToObj(i -> store.send("big@" + i / 1_000))
                .toList();
        store.send("big@7");

        assertThat(sent).hasSizeLessThan(ConnectionShares.shared());
        assertThat(sent.getLast().requests()).containsExactly("big@7");

        while (!sent.isEmpty()) {
            sent.removeFirst().succeed();
        }
        assertThat(flood).allMatch(result -> result.result() instanceof Result.Served<String>);
    }

    @Test
    void aWriteThatExpiresWhileItWaitsForAConnectionIsNeverSent() {
        List<Future<Result<String>>> flood =
                IntStream.range(0, 20_000).mapToObj(_ -> store.send("big")).toList();

        store.pass(Limits.WRITE_TIMEOUT_MS);
        sent.getFirst().lose();

        assertThat(sent).hasSize(Math.ceilDiv(ConnectionShares.shared(), 2));
        assertThat(kindOf(flood.getLast().result())).isEqualTo(Kind.EXPIRED);
    }

    @Test
    void anIdleKeyspaceKeepsNoBatcher() {
        store.send("put@1");
        store.send("put@2");

        sent.getFirst().succeed();
        store.pass(LeaderClient.SWEEP_MS);
        assertThat(store.client.batcherCount()).isOne();

        sent.getLast().succeed();
        store.pass(LeaderClient.SWEEP_MS);
        assertThat(store.client.batcherCount()).isZero();
    }

    @Test
    void aFullBatchLeavesAtOnce() {
        fillWindow();

        IntStream.range(0, Batcher.FULL_REQUESTS + 1).forEach(i -> store.send("put" + i));

        assertThat(sent).hasSize(Batcher.IN_FLIGHT_MAX + 1);
        assertThat(sent.getLast().requests()).hasSize(Batcher.FULL_REQUESTS);
    }

    @Test
    void stalledBatchesStopDelayingOthers() {
        fillWindow();
        store.send("put");

        store.pass(Batcher.STALLED_MS + PAUSE_MS);

        assertThat(sent.getLast().requests()).containsExactly("put");
    }

    @Test
    void aWriteThatWaitsBehindAFrozenLeaderGoesToTheNextOne() {
        fillWindow();
        Future<Result<String>> result = store.send("put");

        store.leader = "b:1";
        store.pass(PAUSE_MS);
        sent.getLast().succeed();

        assertThat(result.result()).isEqualTo(new Result.Served<>("put", "b"));
    }

    @Test
    void fullBatchesAndLargeWritesAreHeldForTheNextLeader() {
        store.frozen = "a:1";
        for (int i = 0; i < 3 * Batcher.FULL_REQUESTS; i++) {
            store.send(i == 0 ? "big" : "put");
        }
        store.pass(1_510);
        assertThat(sent).isEmpty();

        store.leader = "b:1";
        store.changes.wake(0);
        store.pass(0);
        for (int i = 0; i < sent.size(); i++) {
            sent.get(i).succeed();
        }

        assertThat(store.openDeadlines()).isZero();
        store.pass(PAUSE_MS);
        assertThat(sent).allMatch(message -> message.address().equals("b:1"));
        assertThat(sent.stream().flatMap(message -> message.requests().stream()))
                .hasSize(3 * Batcher.FULL_REQUESTS);
    }

    @Test
    void aHeldWriteGoesToALeaderThatRespondsAgain() {
        store.frozen = "a:1";
        Future<Result<String>> result = store.send("put");
        store.pass(5_000);

        store.frozen = "nobody";
        store.pass(PAUSE_MS);
        sent.getLast().succeed();

        assertThat(result.result()).isEqualTo(new Result.Served<>("put", "a"));
    }

    @Test
    void aWriteThatIsHeldUntilItsDeadlineHasChangedNothing() {
        store.frozen = "a:1";
        Future<Result<String>> result = store.send("put");

        store.pass(Limits.WRITE_TIMEOUT_MS);

        assertThat(result.result()).isEqualTo(new Result.Failed<>(Failure.expired(0)));
        assertThat(sent).isEmpty();
    }

    @Test
    void aFaultyCallerDoesNotCostOthersTheirResults() {
        fillWindow();
        store.send("faulty").onSuccess(result -> {
            throw new IllegalStateException("planted");
        });
        Future<Result<String>> other = store.send("put");

        sent.getFirst().succeed();
        sent.getLast().succeed();

        assertThat(other.result()).isEqualTo(new Result.Served<>("put", "a"));
    }

    // ---- Retries

    @Test
    void aHintIsFollowedAtOnceButOnlyOnce() {
        Future<Result<String>> result = store.send("put");

        sent.getLast().redirect("b:1");
        sent.getLast().redirect("c:1");
        assertThat(sent).extracting(Sent::address).containsExactly("a:1", "b:1");

        store.leader = "c:1";
        store.pass(PAUSE_MS);
        sent.getLast().succeed();
        assertThat(result.result()).isEqualTo(new Result.Served<>("put", "c"));
    }

    @Test
    void theWaitForALeaderBeginsWhenTheRequestFindsNone() {
        Future<Result<String>> result = store.send("put");
        store.pass(Limits.LEADER_WAIT_MS + 1);

        store.leader = "";
        sent.getLast().redirect("");
        store.pass(Limits.LEADER_WAIT_MS - 1);
        assertThat(result.isComplete()).isFalse();

        store.pass(PAUSE_MS);
        assertThat(kindOf(result.result())).isEqualTo(Kind.NO_LEADER);
    }

    @Test
    void aStoreThatIsElectedMeanwhileExecutesTheRequest() {
        store.leader = "";
        Future<Result<String>> result = store.send("put");

        store.here = _ -> Optional.of(Future.succeededFuture(List.of(new Result.Served<>("put", "self"))));
        store.pass(PAUSE_MS);

        assertThat(result.result()).isEqualTo(new Result.Served<>("put", "self"));
        assertThat(sent).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"get,2", "once,2", "put,1"})
    void onlyReadsAndIdempotentWritesAreSentAgainAfterALostResponse(String request, int messages) {
        store.send(request);

        sent.getLast().lose();
        store.pass(PAUSE_MS);

        assertThat(sent).hasSize(messages);
    }

    @ParameterizedTest
    @CsvSource({"429,OVERLOADED", "500,UNKNOWN", "504,UNKNOWN", "400,NO_LEADER", "401,NO_LEADER", "503,NO_LEADER"})
    void theStatusDecidesAboutAResponseOutsideTheProtocol(int status, Kind kind) {
        Future<Result<String>> result = store.send("put");

        store.leader = "";
        // Too late for the retry of a 429.
        store.pass(status == 429 ? Limits.WRITE_TIMEOUT_MS / 2 : 0);
        sent.getLast().refuse(status);
        store.pass(Limits.LEADER_WAIT_MS + PAUSE_MS);

        assertThat(kindOf(result.result())).isEqualTo(kind);
    }

    @Test
    void writesWithoutRoomAtTheLeaderAreSentAgainEachInItsOwnMessage() {
        fillWindow();
        List<Future<Result<String>>> results =
                Stream.of("a", "b", "c").map(store::send).toList();
        sent.getFirst().succeed();

        sent.getLast().respond(List.of("OVERLOADED", OK, "OVERLOADED"));
        sent.clear();
        store.pass(PAUSE_MS);

        assertThat(sent).extracting(Sent::requests).containsExactlyInAnyOrder(List.of("a"), List.of("c"));
        sent.forEach(Sent::succeed);
        assertThat(results).allMatch(result -> result.result() instanceof Result.Served);
    }

    @Test
    void aLastingOverloadIsReportedAsARefusal() {
        Future<Result<String>> result = store.send("put");

        while (!sent.isEmpty()) {
            sent.removeLast().refuse(429);
            store.pass(PAUSE_MS);
        }

        assertThat(kindOf(result.result())).isEqualTo(Kind.OVERLOADED);
    }

    @Test
    void aResponseWithTooFewResultsLeavesTheOutcomeUnknown() {
        Future<List<Result<String>>> results = sendAll("a", "b");

        sent.getLast().respond(List.of(OK));

        assertThat(results.result()).extracting(LeaderClientTest::kindOf).containsExactly(Kind.UNKNOWN, Kind.UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"OVERLOADED", "DISK_FULL", "NOT_LEADER"})
    void aRefusalDoesNotHideAnEarlierAttempt(String refusal) {
        Future<Result<String>> result = store.send("once");
        sent.getLast().lose();
        store.pass(PAUSE_MS);

        store.leader = "";
        sent.getLast().respond(List.of(refusal));
        store.pass(Limits.LEADER_WAIT_MS);

        assertThat(kindOf(result.result())).isEqualTo(Kind.UNKNOWN);
        assertThat(((Result.Failed<String>) result.result()).failure().detail())
                .contains("the outcome is unknown", "same Idempotency-Key is safe")
                .doesNotContain("Nothing was changed");
    }

    @Test
    void aWriteThatAFreezeHasHeldInTheQueueIsNotSent() {
        Future<Result<String>> result = store.client.send(store, 0, "once", LeaderClient.NEVER_CANCELLED);

        store.tooOld = "once";
        store.pass(0);

        assertThat(sent).isEmpty();
        assertThat(kindOf(result.result())).isEqualTo(Kind.EXPIRED);
    }

    @Test
    void aWriteThatAFreezeHasHeldBetweenItsAttemptsKeepsItsUnknownOutcome() {
        Future<Result<String>> result = store.send("once");
        sent.getLast().lose();

        store.tooOld = "once";
        store.pass(PAUSE_MS);

        assertThat(sent).hasSize(1);
        assertThat(kindOf(result.result())).isEqualTo(Kind.UNKNOWN);
    }

    @Test
    void onlyTheEndOfAListIsSentAgain() {
        Future<List<Result<String>>> results = sendAll("a", "b", "c", "d");

        sent.getLast().respond(List.of("NOT_LEADER", OK, "NOT_LEADER", "NOT_LEADER"));
        store.pass(PAUSE_MS);
        assertThat(sent.getLast().requests()).containsExactly("c", "d");

        sent.getLast().succeed();
        assertThat(kindOf(results.result().getFirst())).isEqualTo(Kind.NO_LEADER);
        assertThat(results.result().getLast()).isEqualTo(new Result.Served<>("d", "a"));
    }

    @Test
    void aListWithOnePlainWriteIsNotSentAgain() {
        Future<List<Result<String>>> results = sendAll("put", "once");

        sent.getLast().lose();

        assertThat(results.result()).extracting(LeaderClientTest::kindOf).containsExactly(Kind.UNKNOWN, Kind.UNKNOWN);
    }

    @Test
    void aRequestOfAnotherStoreIsNeitherForwardedNorRepeated() {
        assertThat(kindOf(store.client.serve(store, 0, "put").result())).isEqualTo(Kind.NO_LEADER);

        store.here = _ -> Optional.of(
                Future.succeededFuture(List.of(new Result.Failed<>(Failure.of(0, Command.Failure.UNKNOWN)))));
        assertThat(kindOf(store.client.serve(store, 0, "once").result())).isEqualTo(Kind.UNKNOWN);
        assertThat(sent).isEmpty();
    }

    // ---- Deadlines and cancellation

    @ParameterizedTest
    @CsvSource({"put,UNKNOWN,false", "get,EXPIRED,true"})
    void theDeadlineEndsARequestInFlight(String request, Kind kind, boolean isAborted) {
        Future<Result<String>> result = store.send(request);

        store.pass(Limits.WRITE_TIMEOUT_MS);

        assertThat(kindOf(result.result())).isEqualTo(kind);
        assertThat(sent.getLast().isAbandoned().getAsBoolean()).isEqualTo(isAborted);
    }

    @Test
    void aLocalReadMayTakeLongerThanTheDeadline() {
        Promise<List<Result<String>>> read = Promise.promise();
        store.here = _ -> Optional.of(read.future());
        Future<Result<String>> result = store.send("list");

        store.pass(2 * Limits.WRITE_TIMEOUT_MS);
        read.complete(List.of(new Result.Served<>("list", "self")));

        assertThat(result.result()).isEqualTo(new Result.Served<>("list", "self"));
    }

    @Test
    void aCancelledWriteIsNotSentAndACancelledReadIsAborted() {
        AtomicBoolean isGone = new AtomicBoolean();
        fillWindow();
        Future<Result<String>> write = store.client.send(store, 0, "put", isGone::get);
        store.client.send(store, 0, "list", isGone::get);
        assertThat(sent.getLast().isAbandoned().getAsBoolean()).isFalse();

        isGone.set(true);
        sent.getFirst().succeed();

        assertThat(kindOf(write.result())).isEqualTo(Kind.EXPIRED);
        assertThat(sent.getLast().requests()).containsExactly("list");
        assertThat(sent.getLast().isAbandoned().getAsBoolean()).isTrue();
    }

    // ---- Random faults

    @Test
    void noFaultAppliesAWriteTwiceOrHidesOneThatWasApplied() {
        for (long seed = 0; seed < 200; seed++) {
            new History(seed).run();
        }
    }

    /** Clients, and leaders that fail in every way before and after they apply a request. */
    private static final class History {
        private static final List<String> KINDS = List.of("put", "once", "get", "big", "list");
        private static final List<String> LEADERS = List.of("", "a:1", "b:1");

        private final long seed;
        private final Random random;
        private final SimulatedStore store = new SimulatedStore();
        private final Map<String, Future<Result<String>>> results = new HashMap<>();
        private final Map<String, Integer> applied = new HashMap<>();

        History(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
        }

        void run() {
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 -> call(step);
                    case 4, 5, 6 -> deliver();
                    case 7 -> store.leader = any(LEADERS);
                    default -> store.pass(random.nextInt(10) == 0 ? random.nextInt(6_000) : random.nextInt(50));
                }
            }
            store.pass(Limits.WRITE_TIMEOUT_MS);
            while (!store.sent.isEmpty()) {
                deliver();
            }
            results.forEach(this::check);
            assertThat(store.openDeadlines()).isZero();
        }

        private void call(int step) {
            List<String> requests = IntStream.range(0, 1 + random.nextInt(3))
                    .mapToObj(i -> any(KINDS) + step + "-" + i)
                    .toList();
            Future<List<Result<String>>> all = store.client.sendAll(store, 0, requests, () -> random.nextInt(50) == 0);
            requests.forEach(request -> results.put(request, all.map(list -> list.get(requests.indexOf(request)))));
        }

        private void deliver() {
            if (store.sent.isEmpty()) {
                return;
            }
            Sent message = store.sent.remove(random.nextInt(store.sent.size()));
            switch (random.nextInt(6)) {
                case 0 -> message.redirect(any(LEADERS));
                case 1 -> message.refuse(any(List.of(429, 503)));
                case 2 -> {
                    execute(message);
                    message.lose();
                }
                default -> message.respond(execute(message));
            }
        }

        private List<String> execute(Sent message) {
            List<String> outcomes = new ArrayList<>();
            for (String request : message.requests()) {
                String outcome = any(List.of(OK, OK, OK, "NOT_LEADER", "OVERLOADED", "UNKNOWN"));
                if (outcome.equals(OK) || (outcome.equals("UNKNOWN") && random.nextBoolean())) {
                    applied.merge(request, 1, Integer::sum);
                }
                outcomes.add(outcome);
            }
            return outcomes;
        }

        private void check(String request, Future<Result<String>> result) {
            String about = request + " with seed " + seed;
            int times = applied.getOrDefault(request, 0);
            assertThat(result.isComplete()).as(about).isTrue();
            if (store.effect(request) == Protocol.Effect.WRITE) {
                assertThat(times).as(about).isLessThanOrEqualTo(1);
            }
            if (result.result() instanceof Result.Served<String> served) {
                assertThat(served.value()).as(about).isEqualTo(request);
                assertThat(times).as(about).isPositive();
            } else if (times > 0 && store.effect(request) != Protocol.Effect.READ) {
                assertThat(kindOf(result.result())).as(about).isEqualTo(Kind.UNKNOWN);
            }
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
