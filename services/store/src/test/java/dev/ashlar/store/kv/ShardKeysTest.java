package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Keys that a restore has closed. */
class ShardKeysTest {
    private static final KvCommand CLOSE = new KvCommand.Closing(true);
    private static final KvCommand OPEN = new KvCommand.Closing(false);
    private static final ScanRequest ALL = new ScanRequest("", "", "", 9, false, false, Optional.empty());
    private static final KvCommand.Txn READ = new KvCommand.Txn(List.of(), List.of(new TxnOp.Get("a")), List.of());

    @AutoClose
    private final KvFixture kv = new KvFixture();

    ShardKeysTest() throws IOException {}

    @Test
    void onlyTheRestoreWritesAndNobodyListsUntilTheKeysAreOpenedAlsoAfterARestart() throws IOException {
        kv.one(CLOSE);
        kv.one(KvFixture.put("a", "saved", Precondition.RESTORED, 0));
        kv.reopen();

        KvCommand.DeleteRange everything = new KvCommand.DeleteRange("", "", 0);
        assertThat(kv.apply(
                        KvFixture.put("b", "default", Precondition.ABSENT, 0),
                        KvFixture.put("a", "other"),
                        KvFixture.delete("a"),
                        READ,
                        everything))
                .extracting(result -> ((KvResult.Rejected) result).code())
                .containsOnly(ErrorCode.RESTORING);
        assertRefused(() -> kv.shard.scan(ALL, 1 << 20));
        assertRefused(() -> kv.shard.read(READ));
        assertRefused(() -> kv.shard.rangeKeys(everything));
        assertThat(kv.shard.keyTable().isClosed()).isTrue();

        kv.one(OPEN);

        assertThat(kv.shard.scan(ALL, 1 << 20).items()).extracting(Item::key).containsExactly("a");
        assertThat(kv.value("a")).isEqualTo("saved");
    }

    @Test
    void theRestoreOverwritesNothing() throws IOException {
        kv.one(KvFixture.put("a", "early"));
        kv.one(CLOSE);

        assertThat(kv.one(KvFixture.put("a", "saved", Precondition.RESTORED, 0)))
                .isEqualTo(new KvResult.PreconditionFailed(1, true));
    }

    @Test
    void aRefusedWriteSucceedsLaterWithTheSameIdempotencyKey() throws IOException {
        kv.one(CLOSE);
        assertThat(kv.idempotent("id", KvFixture.put("a", "1"))).isInstanceOf(KvResult.Rejected.class);

        kv.one(OPEN);

        assertThat(kv.idempotent("id", KvFixture.put("a", "1"))).isEqualTo(new KvResult.Written(1, true));
    }

    private static void assertRefused(ThrowingCallable read) {
        assertThatThrownBy(read).isInstanceOfSatisfying(ApiException.class, refused -> assertThat(refused.code())
                .isEqualTo(ErrorCode.RESTORING));
    }
}
