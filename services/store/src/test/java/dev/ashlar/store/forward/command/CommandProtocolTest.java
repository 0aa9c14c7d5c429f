package dev.ashlar.store.forward.command;

import java.util.List;
import java.util.Optional;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.Protocol.Effect;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;

import static org.assertj.core.api.Assertions.assertThat;

class CommandProtocolTest {
    private static final KvCommand DELETE = new KvCommand.Delete("a", Precondition.NONE);
    private static final KvCommand WRITING_TXN = txn(new TxnOp.Delete("a"));

    private final CommandProtocol protocol = new CommandProtocol(null, "store-0");

    private static KvCommand txn(TxnOp... steps) {
        return new KvCommand.Txn(List.of(), List.of(steps), List.of());
    }

    private Optional<Result<KvResult>> decode(int status, Buffer body) {
        Forwarded.Answered response = new Forwarded.Answered(status, MultiMap.caseInsensitiveMultiMap(), body);
        return protocol.decode(0, List.of(CommandCall.of(DELETE)), response, "store-1")
                .map(List::getFirst);
    }

    private Optional<Result<KvResult>> decode(KvResult result) {
        return decode(200, Buffer.buffer(CommandWire.told(List.of(new GroupResult.Result(result)))));
    }

    @Test
    void aTransactionMayBeRepeatedWhenItOnlyReadsOrHasAnIdempotencyKey() {
        assertThat(protocol.effect(CommandCall.of(txn(new TxnOp.Get("a"))))).isEqualTo(Effect.READ);
        assertThat(protocol.effect(new CommandCall(WRITING_TXN, Optional.of("k"), Optional.empty())))
                .isEqualTo(Effect.IDEMPOTENT_WRITE);
        assertThat(protocol.effect(CommandCall.of(WRITING_TXN))).isEqualTo(Effect.WRITE);
    }

    @Test
    void onlyQuickCommandsWithSmallResultsShareAMessage() {
        assertThat(List.of(DELETE, WRITING_TXN, new KvCommand.Lock("a", "owner", 1_000)))
                .allMatch(
                        command -> protocol.batchBytes(CommandCall.of(command)).isPresent());
        assertThat(List.of(
                        txn(),
                        txn(new TxnOp.Delete("a"), new TxnOp.Get("b")),
                        new KvCommand.DeleteRange("a", "", 0),
                        new KvCommand.FindLocks("", 1),
                        new KvCommand.Raise(1)))
                .allMatch(
                        command -> protocol.batchBytes(CommandCall.of(command)).isEmpty());
    }

    @Test
    void aRefusalThatTheShardForgetsIsAFailure() {
        KvResult fenced = new KvResult.Rejected(ErrorCode.FENCED, "lost");

        assertThat(decode(fenced)).contains(new Result.Served<>(fenced, "store-1"));
        assertThat(decode(new KvResult.Rejected(ErrorCode.TOO_MANY_REQUESTS, "busy")))
                .contains(new Result.Failed<>(new Failure(Failure.Kind.OVERLOADED, "busy")));
    }

    /** Both texts are those of release 0.1.0. */
    @Test
    void aStoreThatHasJustStartedIsNotTakenForAnEarlierVersion() {
        assertThat(decode(400, Buffer.buffer("{\"detail\":\"the body is not a valid list of commands\"}")))
                .contains(new Result.Failed<>(Failure.unsupported(0)));
        assertThat(decode(400, Buffer.buffer("{\"detail\":\"there is no shard '0'\"}")))
                .isEmpty();
    }
}
