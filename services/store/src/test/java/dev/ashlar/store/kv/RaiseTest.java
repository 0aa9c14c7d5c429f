package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;

import static org.assertj.core.api.Assertions.assertThat;

/** A restored shard goes on above the revisions of its backup. */
class RaiseTest {
    private static final KvCommand RAISE = new KvCommand.Raise(1_000);

    @Test
    void laterWritesAndLocksGetHigherRevisions() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            assertThat(kv.one(RAISE)).isEqualTo(new KvResult.Raised(1_000));
            assertThat(kv.one(KvFixture.put("a", "1"))).isEqualTo(new KvResult.Written(1_001, true));
            assertThat(kv.one(new KvCommand.Lock("l", "me", 5_000))).isEqualTo(new KvResult.LockHeld(1_002, true));
            kv.reopen();
            assertThat(kv.one(RAISE)).as("repeated").isEqualTo(new KvResult.Raised(1_002));
            assertThat(kv.shard.reader().history(1_000, 1 << 20).after(1_000)).hasSize(2);
        }
    }

    @Test
    void watchesFromBeforeAreToldThatTheHistoryIsGone() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            kv.apply(KvFixture.put("a", "1"));
            // The history loses what this entry has written before, too.
            assertThat(kv.apply(KvFixture.put("a", "2"), RAISE, KvFixture.put("b", "1")))
                    .containsExactly(
                            new KvResult.Written(2, false),
                            new KvResult.Raised(1_000),
                            new KvResult.Written(1_001, true));
            assertThat(kv.shard.reader().history(1, 1 << 20).compacted()).isTrue();
            assertThat(kv.shard.reader().history(1_000, 1 << 20).after(1_000)).hasSize(1);
            assertThat(kv.value("a")).isEqualTo("2");
            for (int i = 0; i < 10_000; i += 100) {
                kv.apply(KvFixture.put("a", "v" + i));
            }
            assertThat(kv.shard.reader().history(1_000, 1 << 20).after(1_000)).hasSize(101);
        }
    }

    @Test
    void aClusterInUseIsRefusedUnchanged() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            for (int i = 0; i < 600; i++) {
                kv.apply(KvFixture.put("a", "v"));
            }
            assertThat(kv.one(RAISE))
                    .isInstanceOfSatisfying(KvResult.Rejected.class, refused -> assertThat(refused.code())
                            .isEqualTo(ErrorCode.CONFLICT));
            assertThat(kv.one(KvFixture.put("a", "v"))).isEqualTo(new KvResult.Written(601, false));
            assertThat(kv.shard.reader().history(0, 1 << 20).compacted()).isFalse();
        }
    }

    /** Replicas write different numbers of entries at a time. */
    @Test
    void replicasAgreeHoweverTheirTurnsFall() throws IOException {
        try (KvFixture one = new KvFixture();
                KvFixture other = new KvFixture()) {
            List<KvCommand> commands =
                    List.of(KvFixture.put("a", "1"), KvFixture.put("b", "2"), RAISE, KvFixture.put("c", "3"));
            for (KvCommand command : commands) {
                one.apply(command);
                other.shard.apply(KvFixture.entry(
                        ++other.index,
                        List.of(other.submission(command, java.util.Optional.empty(), new java.util.ArrayList<>()))));
            }
            other.shard.endOfTurn();
            assertThat(other.shard.checksum()).isEqualTo(one.shard.checksum());
        }
    }
}
