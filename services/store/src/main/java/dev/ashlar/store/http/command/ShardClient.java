package dev.ashlar.store.http.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.raft.Command;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.Forwarder;
import dev.ashlar.store.forward.LeaderWait;
import dev.ashlar.store.http.Deadlines;
import dev.ashlar.store.http.Headers;
import dev.ashlar.store.http.WriteDeadlines;
import dev.ashlar.store.kv.KvCallback;
import dev.ashlar.store.kv.KvCommand;
import dev.ashlar.store.kv.KvResult;
import dev.ashlar.store.kv.KvSubmission;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Commands for one shard, taken to where it is led.
 *
 * <ol>
 *   <li>This store leads it: submit them to the group, in order. Else send them to the leader in one request, and once
 *       more to the leader that it names when it does not lead any more and has done nothing.
 *   <li>Those that found no leader are submitted again, in their order, as long as a {@link LeaderWait} allows.
 *   <li>Every command gets one outcome. {@code no_leader}, {@code too_many_requests} and {@code disk_full} say that
 *       nothing was done; {@code timeout} that nobody knows.
 * </ol>
 *
 * <p>To be called on an event loop; the callback comes on the same one, exactly once, within the wait for a leader, the
 * write timeout and a little.
 */
@Singleton
public class ShardClient {
    private static final int SENDS_MAX = 2;

    private final Vertx vertx;
    private final Replicas replicas;
    private final Forwarder forwarder;
    private final Membership membership;
    private final WriteDeadlines deadlines;
    private final LeaderLookups lookups;

    @Inject
    ShardClient(
            Vertx vertx,
            Replicas replicas,
            Forwarder forwarder,
            Membership membership,
            WriteDeadlines deadlines,
            LeaderLookups lookups) {
        this.deadlines = deadlines;
        this.lookups = lookups;
        this.vertx = vertx;
        this.replicas = replicas;
        this.forwarder = forwarder;
        this.membership = membership;
    }

    /** One command. */
    public void submit(int shard, CommandCall call, Consumer<Outcome> done) {
        submit(shard, List.of(call), outcomes -> done.accept(outcomes.getFirst()));
    }

    /** Commands in their order; the outcomes in the same. */
    public void submit(int shard, List<CommandCall> calls, Consumer<List<Outcome>> done) {
        submit(shard, calls, new LeaderWait(vertx), done);
    }

    /** One command for each shard, at the same time. The outcomes come in the order of the shards. */
    public void submitToAll(int shards, CommandCall call, Consumer<List<Outcome>> done) {
        Outcome[] outcomes = new Outcome[shards];
        int[] missing = {shards};
        for (int i = 0; i < shards; i++) {
            int shard = i;
            submit(shard, call, outcome -> {
                outcomes[shard] = outcome;
                if (--missing[0] == 0) {
                    done.accept(List.of(outcomes));
                }
            });
        }
    }

    private void submit(int shard, List<CommandCall> calls, LeaderWait wait, Consumer<List<Outcome>> done) {
        submitOnce(shard, calls, outcomes -> {
            int taken = calls.size();
            while (taken > 0 && isLeaderless(outcomes.get(taken - 1))) {
                taken--;
            }
            List<Outcome> known = outcomes.subList(0, taken);
            List<CommandCall> rest = calls.subList(taken, calls.size());
            if (rest.isEmpty()
                    || !wait.retry(() -> submit(
                            shard,
                            rest,
                            wait,
                            more -> done.accept(
                                    Stream.concat(known.stream(), more.stream()).toList())))) {
                done.accept(outcomes);
            }
        });
    }

    private static boolean isLeaderless(Outcome outcome) {
        return outcome instanceof Outcome.Failed(ApiException problem) && problem.code() == ErrorCode.NO_LEADER;
    }

    private void submitOnce(int shard, List<CommandCall> calls, Consumer<List<Outcome>> done) {
        Replica replica = replicas.of(shard);
        if (replica != null && replica.leads()) {
            local(replica, calls, told -> {
                // Leadership may have moved just now; then nothing was appended, and the new leader may be known.
                boolean nothingDone = told.stream().allMatch(ShardClient::notLeader);
                if (nothingDone && !forwarder.leaderOf(shard).isEmpty()) {
                    remote(shard, calls, forwarder.leaderOf(shard), 1, done);
                } else {
                    done.accept(outcomes(shard, told));
                }
            });
            return;
        }
        String address = forwarder.leaderOf(shard);
        if (address.isEmpty()) {
            done.accept(all(calls, LeaderWait.noLeader(shard, "it may be electing one")));
        } else {
            remote(shard, calls, address, 1, done);
        }
    }

    /** Submits to the local group whether it leads or not. */
    void local(Replica replica, List<CommandCall> calls, Consumer<List<GroupResult>> done) {
        Gather gather = new Gather(vertx.getOrCreateContext(), calls.size(), done);
        deadlines.add(gather, System.nanoTime());
        for (int i = 0; i < calls.size(); i++) {
            CommandCall call = calls.get(i);
            KvCallback told = gather.callback(i);
            try {
                submit(replica, call, told);
            } catch (ApiException refused) {
                // Those before it are on their way already.
                told.applied(new KvResult.Rejected(refused.code(), refused.getMessage()));
            }
        }
    }

    private void submit(Replica replica, CommandCall call, KvCallback told) {
        if (call.command() instanceof KvCommand.DeleteRange range && LeaderLookups.isSearch(call)) {
            lookups.delete(replica, range, call.idempotencyKey(), replicas.format(), told);
        } else if (call.command() instanceof KvCommand.Txn txn && LeaderLookups.isRead(call)) {
            lookups.read(replica, txn, told);
        } else if (call.command() instanceof KvCommand.FindLocks question) {
            lookups.find(replica, question, told);
        } else {
            replica.group()
                    .submit(KvSubmission.of(
                            call.command(),
                            replicas.format(),
                            replica.nowMs(),
                            call.idempotencyKey(),
                            call.fence(),
                            told));
        }
    }

    private void remote(int shard, List<CommandCall> calls, String address, int sends, Consumer<List<Outcome>> done) {
        forwarder.send(
                shard,
                address,
                HttpMethod.POST,
                CommandsRoute.path(shard),
                MultiMap.caseInsensitiveMultiMap().set(Headers.FORWARDED, membership.name()),
                Buffer.buffer(CommandWire.calls(calls)),
                result -> took(shard, calls, address, sends, result, done));
    }

    private void took(
            int shard,
            List<CommandCall> calls,
            String address,
            int sends,
            Forwarded result,
            Consumer<List<Outcome>> done) {
        switch (result) {
            case Forwarded.Answered answer
            when answer.status() == 200 -> {
                Optional<List<GroupResult>> told =
                        CommandWire.readTold(answer.body().getBytes(), calls.size());
                done.accept(
                        told.isPresent()
                                ? outcomes(shard, told.get())
                                : all(calls, unknown("the leader of shard " + shard + " gave no valid answer")));
            }
            case Forwarded.Answered answer
            when answer.status() == 400 ->
                done.accept(
                        all(
                                calls,
                                new ApiException(
                                        ErrorCode.CONFLICT,
                                        "the store that leads shard " + shard
                                                + " has an earlier version, which does not know this request. Nothing was changed")));
            case Forwarded.Answered answer -> {
                String leader = answer.headers().get(Headers.NOT_LEADER);
                if (leader != null && !leader.isEmpty() && !leader.equals(address) && sends < SENDS_MAX) {
                    remote(shard, calls, leader, sends + 1, done);
                } else {
                    // Every refusal of the route comes before anything is submitted.
                    done.accept(all(calls, LeaderWait.noLeader(shard, "leadership is moving")));
                }
            }
            case Forwarded.NotSent notSent ->
                done.accept(all(calls, LeaderWait.noLeader(shard, "the store at " + address + " cannot be reached")));
            case Forwarded.Lost lost ->
                done.accept(all(calls, unknown("the leader of shard " + shard + " gave no answer")));
        }
    }

    private static boolean notLeader(GroupResult told) {
        return told instanceof GroupResult.Failure(Command.Failure failure) && failure == Command.Failure.NOT_LEADER;
    }

    private static List<Outcome> outcomes(int shard, List<GroupResult> told) {
        return told.stream().map(one -> outcome(shard, one)).toList();
    }

    private static Outcome outcome(int shard, GroupResult told) {
        return switch (told) {
            case GroupResult.Result(KvResult result) -> new Outcome.Applied(result);
            case GroupResult.Failure(Command.Failure failure) -> new Outcome.Failed(problem(shard, failure));
        };
    }

    private static ApiException problem(int shard, Command.Failure failure) {
        return switch (failure) {
            case NOT_LEADER -> LeaderWait.noLeader(shard, "leadership is moving");
            case OVERLOADED ->
                new ApiException(
                        ErrorCode.TOO_MANY_REQUESTS,
                        "too many writes wait for shard " + shard + ". Nothing was changed",
                        1_000);
            case DISK_FULL ->
                new ApiException(
                        ErrorCode.DISK_FULL,
                        "the disk of the leader of shard " + shard
                                + " is full: it takes no writes until there is space, reads go on",
                        5_000);
            case UNKNOWN -> unknown("leadership of shard " + shard + " was lost on the way");
        };
    }

    private static List<Outcome> all(List<CommandCall> calls, ApiException problem) {
        Outcome[] outcomes = new Outcome[calls.size()];
        Arrays.fill(outcomes, new Outcome.Failed(problem));
        return List.of(outcomes);
    }

    private static ApiException unknown(String why) {
        return new ApiException(
                ErrorCode.TIMEOUT,
                why
                        + "; the outcome is unknown: the write may take effect, or not. Read before writing again, or use an "
                        + "Idempotency-Key to make retries safe.");
    }

    /** Collects what the engine thread tells, and hands all of it to the event loop at once. */
    private static final class Gather extends Deadlines.Entry {
        private final Context context;
        private final GroupResult[] told;
        private final AtomicInteger missing;
        private final Consumer<List<GroupResult>> whole;
        private boolean over;

        Gather(Context context, int count, Consumer<List<GroupResult>> done) {
            this.context = context;
            this.told = new GroupResult[count];
            this.missing = new AtomicInteger(count);
            this.whole = done;
        }

        KvCallback callback(int index) {
            return new KvCallback() {
                @Override
                public void applied(KvResult result) {
                    tell(index, new GroupResult.Result(result));
                }

                @Override
                public void failed(Command.Failure failure) {
                    tell(index, new GroupResult.Failure(failure));
                }
            };
        }

        private void tell(int index, GroupResult outcome) {
            synchronized (told) {
                told[index] = outcome;
            }
            if (missing.decrementAndGet() == 0) {
                context.runOnContext(now -> finish());
            }
        }

        /** Nobody knows what becomes of those that are missing. On the event loop, as {@link #finish}. */
        @Override
        protected void expired() {
            finish();
        }

        private void finish() {
            if (over) {
                return;
            }
            over = true;
            done();
            List<GroupResult> all = new ArrayList<>(told.length);
            synchronized (told) {
                for (GroupResult one : told) {
                    all.add(one == null ? new GroupResult.Failure(Command.Failure.UNKNOWN) : one);
                }
                Arrays.fill(told, null);
            }
            whole.accept(all);
        }
    }
}
