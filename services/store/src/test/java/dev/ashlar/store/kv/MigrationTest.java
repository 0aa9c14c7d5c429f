package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvFrames;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.Item;

import static org.assertj.core.api.Assertions.assertThat;

/** The migration to data format 4 changes nothing that clients of {@code /v1/kv} can see, and is the same on every replica. */
class MigrationTest {
    private static final int FILLERS = 1_500;

    /** The shard before its migration. */
    enum Start {
        ONE_SHARD,
        ONE_SHARD_WITH_MIRROR,
        ONE_OF_SEVERAL_SHARDS
    }

    private static void fill(KvFixture kv) throws IOException {
        kv.apply(IntStream.range(0, FILLERS)
                .mapToObj(i -> KvFixture.put((i % 2 == 0 ? "A" : "c") + i, "filler"))
                .toArray(KvCommand[]::new));
    }

    /** Results and events have arrays, so they are compared by their bytes. */
    private static List<String> run(KvFixture kv, List<KvSubmission> entry) throws IOException {
        List<String> results = new ArrayList<>();
        KvCallback record = new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(Arrays.toString(KvFrames.result(result)));
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError("failed: " + failure);
            }
        };
        long before = kv.shard.reader().revision();
        kv.run(entry.stream()
                .map(submission -> new KvSubmission(submission.envelope(), record))
                .toList());
        results.add(Arrays.toString(
                kv.shard.reader().history(before, Integer.MAX_VALUE).encode()));
        return results;
    }

    @ParameterizedTest
    @EnumSource
    void aShardThatIsMigratedRespondsLikeOneThatIsNot(Start start) throws IOException {
        try (KvFixture old = new KvFixture(KvFixture.Rules.FORMAT_3);
                KvFixture migrated = new KvFixture(KvFixture.Rules.FORMAT_3)) {
            old.nowMs = migrated.nowMs = KvFixture.START_MS - 10_000;
            fill(old);
            fill(migrated);
            if (start == Start.ONE_SHARD_WITH_MIRROR) {
                migrated.join();
            }
            List<List<KvSubmission>> entries =
                    new Samples(start.ordinal()).withoutWholeRanges().entries(250, KvCallback.NOBODY);

            for (int i = 0; i < entries.size(); i++) {
                if (i >= 50 && i % 40 == 10) {
                    migrated.etcd(KvFixture.migration(start != Start.ONE_OF_SEVERAL_SHARDS));
                    migrated.reopen();
                }
                assertThat(run(migrated, entries.get(i))).as("entry %d", i).isEqualTo(run(old, entries.get(i)));
                if (i % 10 == 0) {
                    assertThat(migrated.shard.reader().itemsChecksum())
                            .isEqualTo(old.shard.reader().itemsChecksum());
                    assertThat(migrated.shard.reader().dueExpiries(Long.MAX_VALUE, 100))
                            .isEqualTo(old.shard.reader().dueExpiries(Long.MAX_VALUE, 100));
                }
                assertThat(migrated.shard.reader().keyTable().isComplete()).isEqualTo(i >= 130);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void replicasAgreeWhereverTurnsEndAndWheneverTheyRestart(long seed) throws IOException {
        Random random = new Random(seed);
        try (KvFixture kv = new KvFixture(6, 2000, KvFixture.Rules.FORMAT_3)) {
            fill(kv);
            if (seed % 2 == 0) {
                kv.join();
            }
            EtcdSamples etcd = new EtcdSamples(seed);
            for (List<KvSubmission> entry :
                    new Samples(seed).withoutWholeRanges().entries(300, KvCallback.NOBODY)) {
                kv.run(entry);
                kv.refusal(random.nextInt(40) == 0 ? KvFixture.migration(true) : etcd.command(kv.etcdRevision()));
            }

            KvStateMachine follower = kv.open("follower");
            for (LogEntry entry : kv.log) {
                follower.apply(new LogEntry(entry.index(), entry.commands(), List.of()));
                if (random.nextInt(8) == 0) {
                    follower.endOfTurn();
                    if (random.nextInt(12) == 0) {
                        follower.close();
                        follower = kv.open("follower");
                    }
                }
            }
            follower.endOfTurn();

            assertThat(kv.shard.reader().keyTable().isComplete()).isTrue();
            assertThat(follower.checksum()).isEqualTo(kv.shard.checksum());
            follower.close();
        }
    }

    @Test
    void aSnapshotFromTheMiddleOfAMigrationIsContinued() throws IOException {
        try (KvFixture kv = new KvFixture(KvFixture.Rules.FORMAT_3);
                KvStateMachine follower = kv.open("follower")) {
            fill(kv);
            kv.etcd(KvFixture.migration(true));
            try (SnapshotFiles snapshot = kv.shard.snapshot()) {
                Path received = Files.createDirectory(kv.root.resolve("received"));
                for (String name : snapshot.names()) {
                    Files.copy(snapshot.directory().resolve(name), received.resolve(name));
                }
                follower.install(received);
            }
            assertThat(follower.reader().keyTable().row().orElseThrow().getKeysMoved())
                    .isBetween(1L, FILLERS - 1L);

            while (!kv.shard.reader().keyTable().isComplete()) {
                kv.etcd(KvFixture.migration(true));
                follower.apply(new LogEntry(kv.index, kv.log.getLast().commands(), List.of()));
            }
            follower.endOfTurn();

            assertThat(follower.checksum()).isEqualTo(kv.shard.checksum());
            assertThat(follower.reader().itemsChecksum().items()).isEqualTo(FILLERS);
        }
    }

    @Test
    void etcdsApiWaitsUntilItHasAllKeys() throws IOException {
        try (KvFixture kv = new KvFixture(KvFixture.Rules.FORMAT_3)) {
            fill(kv);
            KeyspaceCommand.Builder count = KeyspaceCommand.newBuilder()
                    .setDeleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("A"))
                            .setRangeEnd(ByteString.copyFromUtf8("z")));

            kv.etcd(KvFixture.migration(true));
            assertThat(kv.refusal(count)).isEqualTo(EtcdError.JOINING.text());
            kv.etcd(KvFixture.migration(true));
            kv.etcd(KvFixture.migration(true));

            assertThat(((DeleteRangeResponse) kv.etcd(count).answer()).getDeleted())
                    .isEqualTo(FILLERS);
            assertThat(kv.shard.reader().itemsChecksum().items()).isZero();
        }
    }

    @Test
    void aValueThatTheMirrorHidGetsAnEtag() throws IOException {
        try (KvFixture kv = new KvFixture(KvFixture.Rules.FORMAT_3)) {
            kv.join();
            long first = ((KvResult.Written) kv.one(KvFixture.put("grows", "small"))).revision();
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("grows"))
                            .setValue(ByteString.copyFrom(new byte[Limits.VALUE_BYTES_MAX + 1]))));
            assertThat(kv.shard.reader().get("grows")).isEmpty();

            kv.etcd(KvFixture.migration(true));

            Item item = kv.shard.reader().get("grows").orElseThrow();
            assertThat(item.value()).hasSize(Limits.VALUE_BYTES_MAX + 1);
            assertThat(item.revision()).isGreaterThan(first);
            assertThat(kv.one(KvFixture.put("grows", "x", new Precondition.AtRevision(item.revision()), 0)))
                    .isEqualTo(new KvResult.Written(item.revision() + 1, false));
        }
    }

    @Test
    void aRestoreEndsByTheRulesThatItBeganWith() throws IOException {
        try (KvFixture kv = new KvFixture(KvFixture.Rules.FORMAT_3)) {
            Restoration.Builder part = Restoration.newBuilder().setBackup("one");
            kv.etcd(KeyspaceCommand.newBuilder().setRestoration(part));

            assertThat(kv.refusal(KvFixture.migration(true))).isEqualTo(EtcdError.RESTORING.text());
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setRestoration(part.addRows(SavedRow.newBuilder().setRevision(1))));
            kv.etcd(KvFixture.migration(true));

            assertThat(kv.shard.reader().keyTable().isComplete()).isTrue();
        }
    }

    @Test
    void aWriteOfAnUnmovedKeyDoesNotMoveItsValue() throws IOException {
        try (KvFixture kv = new KvFixture(KvFixture.Rules.FORMAT_3)) {
            fill(kv);
            kv.apply(KvFixture.put("y", "v".repeat(1 << 20)), KvFixture.put("z", "v".repeat(1 << 20)));
            kv.etcd(KvFixture.migration(true));

            kv.apply(KvFixture.put("y", "small"), KvFixture.delete("z"));

            assertThat(kv.shard.reader().keyspaces().get(0).orElseThrow().bytes())
                    .isLessThan(1 << 20);
            assertThat(kv.value("y") + " " + kv.value("z")).isEqualTo("small absent");
        }
    }
}
