package dev.ashlar.store.forward.command;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.ReplicatedGroup;
import dev.ashlar.store.forward.Protocol;
import dev.ashlar.store.kv.KvReader;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.replica.Replica;

import static org.assertj.core.api.Assertions.assertThat;

class LogGateTest {
    private static final KvCommand DELETE = new KvCommand.Delete("a", Precondition.NONE);

    private final List<KvSubmission> proposed = new ArrayList<>();
    private final List<ErrorCode> refusals = new ArrayList<>();
    private boolean hasRoom = true;
    private final Replica replica = new Replica(
            0,
            null,
            fake(ReplicatedGroup.class, (_, _, arguments) -> proposed.add((KvSubmission) arguments[0])),
            fake(KvReader.class, (_, _, _) -> hasRoom));

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static CommandCall keyed(boolean isReplay, long ageS) {
        return new CommandCall(DELETE, Optional.of("id"), Optional.empty())
                .as(new Attempt(isReplay, System.nanoTime() - TimeUnit.SECONDS.toNanos(ageS)));
    }

    /** The call as the leader receives it from another store. */
    private static CommandCall forwarded(CommandCall call) {
        Protocol.Message message = new CommandProtocol(null, "store-0").encode(0, List.of(call));
        long arrivedNanos = System.nanoTime() - CommandProtocol.ageNanos(message.headers());
        return CommandWire.readCalls(message.body().getBytes(), arrivedNanos)
                .orElseThrow()
                .getFirst();
    }

    private void submit(CommandCall call) {
        LogGate.submit(replica, call, KvSubmission.of(call.command(), 1, call.idempotencyKey(), new KvCallback() {
            @Override
            public void applied(KvResult result) {
                refusals.add(((KvResult.Rejected) result).code());
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError(failure);
            }
        }));
    }

    @Test
    void aWriteThatHasSpentTooLongInThisOrAnotherStoreIsNotProposed() {
        submit(keyed(false, 21));
        submit(forwarded(keyed(false, 21)));

        assertThat(proposed).isEmpty();
        assertThat(refusals).containsExactly(ErrorCode.NO_LEADER, ErrorCode.NO_LEADER);
    }

    @Test
    void aForwardedReplayStaysAReplay() {
        submit(forwarded(keyed(true, 0)));
        submit(forwarded(keyed(false, 0)));

        assertThat(proposed).extracting(one -> one.envelope().isReplay()).containsExactly(true, false);
    }

    @Test
    void theBudgetRefusesOnlyWritesThatStoreAResponse() {
        hasRoom = false;

        submit(keyed(false, 0));
        submit(keyed(true, 0));
        submit(CommandCall.of(DELETE));

        assertThat(refusals).containsExactly(ErrorCode.TOO_MANY_REQUESTS);
        assertThat(proposed).hasSize(2);
    }
}
