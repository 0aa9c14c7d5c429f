package dev.ashlar.store.forward.command;

import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;

import static org.assertj.core.api.Assertions.assertThat;

class LeaderLookupsTest {
    private static CommandCall call(KvCommand command, Optional<String> idempotencyKey) {
        return new CommandCall(command, idempotencyKey, Optional.empty());
    }

    @Test
    void theKeysOfARangeAreFoundBeforeAnythingIsProposed() {
        KvCommand range = new KvCommand.DeleteRange("p/", "", 0);
        assertThat(LeaderLookups.isSearch(call(range, Optional.of("k")))).isTrue();
        assertThat(LeaderLookups.isSearch(call(range, Optional.empty()))).isTrue();
        assertThat(LeaderLookups.isSearch(call(new KvCommand.Delete("p", Precondition.NONE), Optional.empty())))
                .isFalse();
    }

    @Test
    void aTransactionIsReadWhenItChangesNothingAndHasNoKey() {
        KvCommand reads = new KvCommand.Txn(List.of(), List.of(new TxnOp.Get("a")), List.of());
        KvCommand writes = new KvCommand.Txn(List.of(), List.of(new TxnOp.Delete("a")), List.of());
        assertThat(LeaderLookups.isRead(call(reads, Optional.empty()))).isTrue();
        assertThat(LeaderLookups.isRead(call(reads, Optional.of("k")))).isFalse();
        assertThat(LeaderLookups.isRead(call(writes, Optional.empty()))).isFalse();
    }
}
