package dev.ashlar.common.backup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Round trips of backups, and refusal of damaged ones. */
@Tag("slow")
class BackupFileTest {
    private static final BackupHeader HEADER =
            new BackupHeader("11111111-2222-3333-4444-555555555555", 1_800_000_000_000L, "0.1.0", 3);

    @Test
    void aWrittenBackupIsReadBack() throws IOException {
        List<BackupItem> items = items(new Random(1), 500);
        List<BackupItem> read = new ArrayList<>();
        BackupReader reader = readAll(backup(items), read);
        assertThat(reader.header()).isEqualTo(HEADER);
        assertThat(reader.whole()).isTrue();
        assertThat(reader.shards()).extracting(ShardSummary::items).containsExactly(500L, 500L, 500L);
        assertThat(reader.shards()).extracting(ShardSummary::revision).containsExactly(100L, 101L, 102L);
        assertThat(read)
                .hasSize(1500)
                .usingRecursiveFieldByFieldElementComparator()
                .startsWith(items.getFirst());
        assertThat(read.get(700)).usingRecursiveComparison().isEqualTo(items.get(200));
    }

    @Test
    void rowsOfKeyspacesFollowTheKeysAndAreNotCounted() throws IOException {
        List<BackupItem> items = new ArrayList<>(items(new Random(1), 3));
        items.add(BackupItem.ofKeyspace(new byte[0]));
        items.add(BackupItem.ofKeyspace(new byte[] {1, 2}));
        items.add(BackupItem.keyspace("team-a", 5, 7));
        List<BackupItem> read = new ArrayList<>();
        BackupReader reader = readAll(backup(items), read);
        assertThat(reader.shards()).extracting(ShardSummary::items).containsExactly(3L, 3L, 3L);
        assertThat(read).filteredOn(BackupItem::isOfKeyspace).hasSize(9);
        assertThat(read.get(4).value()).containsExactly(1, 2);
        assertThat(read.get(5).keyspaceName()).isEqualTo("team-a");
    }

    @Test
    void aSharedKeyHasItsValueOnceAndIsReadAsKeyAndRow() throws IOException {
        byte[] value = new byte[10_000];
        new Random(1).nextBytes(value);
        byte[] row = ByteBuffer.allocate(10_003)
                .put((byte) 7)
                .put(value)
                .putShort((short) 9)
                .array();
        List<BackupItem> written = List.of(
                new BackupItem("a", value, "text/plain", 2, 1, 0),
                BackupItem.ofKeyspace(row),
                new BackupItem("empty", new byte[0], "text/plain", 3, 3, 0),
                BackupItem.ofKeyspace(new byte[] {1, 2}),
                new BackupItem("other", new byte[] {5}, "text/plain", 4, 4, 0),
                BackupItem.ofKeyspace(new byte[] {1, 2}));
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(file, new BackupHeader("c-1", 1, "0", 1));
        writer.shard(out -> {
            ShardSection section = ShardSection.begin(out, 0, 4);
            for (int i = 0; i < written.size(); i += 2) {
                section.addShared(written.get(i), written.get(i + 1).value());
            }
            return section.end();
        });
        writer.finish();

        List<BackupItem> read = new ArrayList<>();
        readAll(file.toByteArray(), read);

        assertThat(read).usingRecursiveFieldByFieldElementComparator().isEqualTo(written);
        assertThat(file.size()).isLessThan(11_000);
    }

    @Test
    void aSnapshotIsABackupWithTheEndThatClientsOfEtcdExpect() throws IOException {
        for (int size = 1; size <= 513; size++) {
            byte[] file = snapshot(new byte[size]);
            int hash = file.length - 32;

            assertThat(hash % 512).isZero();
            assertThat(file).endsWith(Sha256.digest().digest(Arrays.copyOf(file, hash)));
            assertThat(readAll(file, new ArrayList<>()).isSnapshot()).isTrue();
        }
    }

    @Test
    void aSnapshotWithAnotherEndIsRefused() throws IOException {
        byte[] file = snapshot(new byte[1]);
        byte[] changed = file.clone();
        changed[file.length - 33]++;

        for (byte[] wrong :
                List.of(changed, Arrays.copyOf(file, file.length - 1), Arrays.copyOf(file, file.length + 1))) {
            assertThatThrownBy(() -> readAll(wrong, new ArrayList<>())).isInstanceOf(BackupException.class);
        }
    }

    private static byte[] snapshot(byte[] row) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, new BackupHeader("cluster", 1, "1", 1));
        writer.shard(to -> section(to, 0, List.of(BackupItem.keyspace("team", 0, 0), BackupItem.ofKeyspace(row))));
        writer.finishAsSnapshot();
        return out.toByteArray();
    }

    @Test
    void emptyShardsAndTheLargestValueFit() throws IOException {
        assertThat(readAll(backup(List.of()), new ArrayList<>()).whole()).isTrue();
        BackupItem large = new BackupItem(
                "k".repeat(Limits.KEY_BYTES_MAX),
                new byte[Limits.VALUE_BYTES_MAX],
                "t".repeat(Limits.CONTENT_TYPE_BYTES_MAX),
                Long.MAX_VALUE,
                1,
                Limits.TTL_MS_MAX);
        List<BackupItem> read = new ArrayList<>();
        readAll(backup(List.of(large)), read);
        assertThat(read.getFirst())
                .usingRecursiveComparison()
                .withEqualsForType(Arrays::equals, byte[].class)
                .isEqualTo(large);
    }

    /** A single changed bit anywhere makes the backup invalid. */
    @RepeatedTest(200)
    void aTamperedByteIsRefused(RepetitionInfo repetition) throws IOException {
        Random random = new Random(repetition.getCurrentRepetition());
        byte[] backup = backup(items(random, 20));
        int at = random.nextInt(backup.length);
        backup[at] ^= (byte) (1 << random.nextInt(8));
        assertThatThrownBy(() -> readAll(backup, new ArrayList<>()))
                .as("byte %d of %d", at, backup.length)
                .isInstanceOf(BackupException.class);
        assertThatThrownBy(() -> reread(backup, new ArrayList<>())).isInstanceOf(BackupException.class);
    }

    @RepeatedTest(100)
    void anInterruptedStreamIsRefused(RepetitionInfo repetition) throws IOException {
        Random random = new Random(repetition.getCurrentRepetition());
        byte[] backup = backup(items(random, 20));
        byte[] cut = Arrays.copyOf(backup, random.nextInt(backup.length));
        assertThatThrownBy(() -> readAll(cut, new ArrayList<>())).isInstanceOf(BackupException.class);
        assertThatThrownBy(() -> reread(cut, new ArrayList<>())).isInstanceOf(BackupException.class);
    }

    /** Omits, duplicates or swaps whole frames, each of which is valid by itself. */
    @Test
    void framesInAnotherOrderAreRefused() throws IOException {
        byte[] one = backup(items(new Random(1), 20));
        byte[] other = backup(items(new Random(2), 20));
        List<byte[]> frames = frames(one);
        for (int i = 0; i < frames.size(); i++) {
            List<byte[]> without = new ArrayList<>(frames);
            without.remove(i);
            List<byte[]> doubled = new ArrayList<>(frames);
            doubled.add(i, frames.get(i));
            assertRefused(without, "without frame " + i);
            assertRefused(doubled, "frame twice " + i);
            if (i >= 2 && i < frames.size() - 2) {
                List<byte[]> foreign = new ArrayList<>(frames);
                foreign.set(i, frames(other).get(i));
                if (!Arrays.equals(foreign.get(i), frames.get(i))) {
                    assertRefused(foreign, "foreign frame " + i);
                }
            }
        }
        List<byte[]> longer = new ArrayList<>(frames);
        longer.add(new byte[] {0});
        assertRefused(longer, "something behind the end");
    }

    @Test
    void aNewerFormatAndOtherFilesAreRefused() throws IOException {
        byte[] backup = backup(List.of());
        backup[9] = 3;
        assertThatThrownBy(() -> readAll(backup, new ArrayList<>())).hasMessageContaining("has format 3");
        backup[9] = 2;
        assertThatThrownBy(() -> readAll(backup, new ArrayList<>())).hasMessageContaining("is a checkpoint");
        assertThatThrownBy(() -> readAll("{}".getBytes(StandardCharsets.UTF_8), new ArrayList<>()))
                .hasMessage("this is not a backup");
    }

    @Test
    void aSectionFromAnotherProcessIsVerified() throws IOException {
        ByteArrayOutputStream section = new ByteArrayOutputStream();
        ShardSummary written = section(section, 0, items(new Random(5), 30));
        BackupHeader single = new BackupHeader("c", 1, "v", 1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, single);
        assertThat(writer.shard(0, new ByteArrayInputStream(section.toByteArray())))
                .isEqualTo(written);
        writer.finish();
        assertThat(readAll(out.toByteArray(), new ArrayList<>()).shards()).containsExactly(written);

        byte[] cut = Arrays.copyOf(section.toByteArray(), section.size() - 10);
        assertThatThrownBy(() ->
                        new BackupWriter(new ByteArrayOutputStream(), single).shard(0, new ByteArrayInputStream(cut)))
                .isInstanceOf(BackupException.class);
        assertThatThrownBy(() -> new BackupWriter(new ByteArrayOutputStream(), single)
                        .shard(1, new ByteArrayInputStream(section.toByteArray())))
                .isInstanceOf(BackupException.class);
    }

    @Test
    void aSecondReadingReturnsTheSameItems() throws IOException {
        for (byte[] file : List.of(backup(items(new Random(1), 500)), snapshot(new byte[] {1}))) {
            List<BackupItem> first = new ArrayList<>();
            List<BackupItem> second = new ArrayList<>();

            assertThat(reread(file, second).shards())
                    .isEqualTo(readAll(file, first).shards());
            assertThat(second)
                    .usingRecursiveComparison()
                    .withEqualsForType(Arrays::equals, byte[].class)
                    .isEqualTo(first);
        }
    }

    @Test
    void aChangedValueWithAValidCrcPassesTheRelayAndIsRefusedByTheReader() throws IOException {
        List<byte[]> right = frames(backup(List.of(new BackupItem("a", new byte[] {1}, "t", 1, 1, 0))));
        List<byte[]> wrong = frames(backup(List.of(new BackupItem("a", new byte[] {2}, "t", 1, 1, 0))));
        ByteArrayOutputStream section = new ByteArrayOutputStream();
        List.of(right.get(2), wrong.get(3), right.get(4)).forEach(section::writeBytes);
        ByteArrayOutputStream file = new ByteArrayOutputStream();

        BackupWriter writer = new BackupWriter(file, new BackupHeader("c", 1, "v", 1));
        writer.shard(0, new ByteArrayInputStream(section.toByteArray()));
        writer.finish();

        assertThatThrownBy(() -> readAll(file.toByteArray(), new ArrayList<>()))
                .hasMessageContaining("the section of shard 0 is damaged");
    }

    private static void assertRefused(List<byte[]> parts, String what) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        parts.forEach(joined::writeBytes);
        assertThatThrownBy(() -> readAll(joined.toByteArray(), new ArrayList<>()))
                .as(what)
                .isInstanceOf(BackupException.class);
    }

    /** Splits the file into its head and its frames. */
    private static List<byte[]> frames(byte[] backup) throws IOException {
        List<byte[]> parts = new ArrayList<>(List.of(Arrays.copyOf(backup, 10)));
        ByteArrayInputStream in = new ByteArrayInputStream(backup, 10, backup.length - 10);
        while (in.available() > 0) {
            ByteArrayOutputStream frame = new ByteArrayOutputStream();
            new Frame.Reader(in).copyNext(frame);
            parts.add(frame.toByteArray());
        }
        return parts;
    }

    private static BackupReader readAll(byte[] backup, List<BackupItem> into) throws IOException {
        return readAll(new BackupReader(new ByteArrayInputStream(backup)), into);
    }

    private static BackupReader reread(byte[] backup, List<BackupItem> into) throws IOException {
        return readAll(BackupReader.ofVerified(new ByteArrayInputStream(backup)), into);
    }

    private static BackupReader readAll(BackupReader reader, List<BackupItem> into) throws IOException {
        for (List<BackupItem> part = reader.next(); !part.isEmpty(); part = reader.next()) {
            into.addAll(part);
        }
        return reader;
    }

    private static byte[] backup(List<BackupItem> perShard) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, HEADER);
        for (int shard = 0; shard < HEADER.shards(); shard++) {
            int number = shard;
            writer.shard(to -> section(to, number, perShard));
        }
        writer.finish();
        return out.toByteArray();
    }

    private static ShardSummary section(java.io.OutputStream to, int shard, List<BackupItem> items) throws IOException {
        ShardSection section = ShardSection.begin(to, shard, 100 + shard);
        for (BackupItem item : items) {
            section.add(item);
        }
        return section.end();
    }

    private static List<BackupItem> items(Random random, int count) {
        List<BackupItem> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[random.nextInt(3_000)];
            random.nextBytes(value);
            items.add(new BackupItem(
                    String.format("key-%05d-ü", i), value, "text/plain", i + 1, 1, random.nextInt(2) * 60_000L));
        }
        return items;
    }
}
