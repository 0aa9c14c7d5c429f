package dev.ashlar.store.kv;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.SavedLease;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.mvcc.MvccKeyspace;
import dev.ashlar.raft.state.RocksResources;
import dev.ashlar.store.backup.ShardExport;
import dev.ashlar.store.keyspace.RowCache;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvFrames;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;
import dev.ashlar.store.legacy.Formats1To3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What both APIs may expect of one key table, where the {@link TwoApisModelTest} does not reach: sizes and limits. */
@Tag("slow")
class KeyTableTest {
    private static final long LEASE = 7;

    private KvFixture kv;

    @BeforeEach
    void open() throws IOException {
        kv = new KvFixture();
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    private static KeyspaceCommand.Builder command() {
        return KeyspaceCommand.newBuilder().setKeyspace(Keyspaces.DEFAULT);
    }

    private static PutRequest.Builder put(String key, int bytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[bytes]));
    }

    private Applied clean() throws IOException {
        return kv.etcd(command().setCleaning(Cleaning.getDefaultInstance()));
    }

    private long keyspaceBytes() {
        return kv.shard
                .reader()
                .keyspaces()
                .get(Keyspaces.DEFAULT)
                .orElseThrow()
                .bytes();
    }

    private long rows() throws IOException {
        return kv.shard.checksum().entries();
    }

    @Test
    void aValueAboveTheLimitOfAPutExistsForConditionsReadsAndWatchesButIsInNoPageForTheLastRelease()
            throws IOException {
        int bytes = Limits.STORED_VALUE_BYTES_MAX - 100;
        kv.one(KvFixture.put("grows", "small"));
        kv.etcd(command().setPut(put("grows", bytes)));

        assertThat(kv.one(KvFixture.put("grows", "new", Precondition.ABSENT, 0)))
                .isEqualTo(new KvResult.PreconditionFailed(2, true));
        ScanPage page = kv.shard.reader().scan(new ScanRequest("", "", "", 9, false, false, Optional.empty()), 1 << 20);
        assertThat(KvFrames.readPage(KvFrames.page(page))).contains(new ScanPage(List.of(), false, true));
        assertThat(kv.shard.reader().get("grows").orElseThrow().value()).hasSize(bytes);
        assertThat(kv.shard.reader().history(1, 1 << 20).after(1))
                .singleElement()
                .satisfies(
                        event -> assertThat(event.item().orElseThrow().value()).hasSize(bytes));
    }

    @Test
    void aListTellsALeaseFromATtl() throws IOException {
        kv.etcd(command()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(9)));
        kv.etcd(command().setPut(put("leased", 1).setLease(LEASE)));
        kv.one(KvFixture.put("ttl", "1", Precondition.NONE, 5_000));

        ScanPage page = kv.shard.reader().scan(new ScanRequest("", "", "", 9, false, false, Optional.empty()), 1 << 20);

        assertThat(KvFrames.readPage(KvFrames.page(page)).orElseThrow().items())
                .extracting(item -> item.isLeased() + " " + (item.expiresAtMs() - kv.nowMs))
                .containsExactly("true 9000", "false 5000");
    }

    @Test
    void aRangeDeletionGetsPastMoreKeysWithoutANameThanOnePartTakes() throws IOException {
        int count = Limits.RANGE_DELETE_BYTES_MAX / 100_000 + 5;
        for (int i = 0; i < count; i++) {
            kv.etcd(command().setPut(put("p/" + i + "k".repeat(100_000), 1)));
        }

        KvResult.RangeDeleted first = (KvResult.RangeDeleted) kv.one(new KvCommand.DeleteRange("p/", "", 0));
        KvResult.RangeDeleted rest =
                (KvResult.RangeDeleted) kv.one(new KvCommand.DeleteRange("p/", first.lastKey(), first.boundary()));

        assertThat(first.lastKey()).isNotEmpty();
        assertThat(rest.lastKey()).isEmpty();
        assertThat(first.deleted() + rest.deleted()).isEqualTo(count);
    }

    @Test
    void theKeysOfALargeLeaseGoInOneRevisionThatNobodySeesBeforeItIsComplete() throws IOException {
        int keys = 25_000;
        kv.etcd(command()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60)));
        kv.etcd(command().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(8).setTTL(60)));
        for (int first = 0; first < keys; first += 5_000) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            IntStream.range(first, first + 5_000)
                    .forEach(i -> txn.addSuccess(
                            RequestOp.newBuilder().setRequestPut(put("k" + i, 1).setLease(LEASE))));
            kv.etcd(command().setTxn(txn));
        }
        long before = kv.etcdRevision();
        ChangeQuery watch = new ChangeQuery(before + 1, 0, false, Integer.MAX_VALUE, false);

        Applied step =
                kv.etcd(command().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE)));
        kv.reopen();

        assertThat(MvccKeyspace.isUnfinished(step)).isTrue();
        assertThat(kv.etcdRevision()).isEqualTo(before);
        assertThat(kv.shard
                        .reader()
                        .readKeyspace(0, keyspace -> keyspace.changes(watch))
                        .events())
                .isEmpty();
        assertThatThrownBy(() -> kv.shard
                        .reader()
                        .readKey(
                                0,
                                RangeRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("k9999"))
                                        .build()))
                .hasMessage(EtcdError.REVOKING.text());
        assertThat(kv.refusal(command().setPut(put("late", 1).setLease(LEASE)))).isEqualTo(EtcdError.REVOKING.text());
        assertThat(((KvResult.Rejected) kv.one(KvFixture.put("other", "1"))).code())
                .isEqualTo(ErrorCode.TOO_MANY_REQUESTS);
        assertThat(kv.refusal(command()
                        .setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(8))))
                .isEmpty();
        assertThat(kv.shard.reader().itemsChecksum().items())
                .as("keys in a backup")
                .isZero();
        assertThat(kv.shard.reader().get("k9999"))
                .as("a key that is not deleted yet")
                .isEmpty();
        assertThat(kv.shard.reader().scan(new ScanRequest("", "", "", 9, false, false, Optional.empty()), 1 << 20))
                .isEqualTo(new ScanPage(List.of(), false, false));

        while (MvccKeyspace.isUnfinished(step)) {
            long changes = kv.shard.reader().revision();
            step = clean();
            assertThat(kv.shard.reader().revision() - changes)
                    .as("keys of one entry")
                    .isBetween(1L, 2_000L);
        }

        assertThat(step.revision()).isEqualTo(before + 1);
        assertThat(kv.shard
                        .reader()
                        .readKeyspace(0, keyspace -> keyspace.changes(watch))
                        .events())
                .hasSize(keys)
                .allMatch(event -> event.getKv().getModRevision() == before + 1);
        assertThat(kv.refusal(command().setPut(put("late", 1).setLease(LEASE))))
                .isEqualTo(EtcdError.LEASE_NOT_FOUND.text());
    }

    @Test
    void aCompactionFreesTheQuotaAtOnceAndLeavesTheHistoryOfKvWhole() throws IOException {
        kv.etcd(command()
                .setCreation(KeyspaceCreation.newBuilder().setName("default").setQuotaBytes(10_000)));
        String value = "v".repeat(3_000);
        for (int i = 0; i < 3; i++) {
            kv.one(KvFixture.put("key", value + i));
        }
        KvCommand fourth = KvFixture.put("key", value + 3);
        assertThat(((KvResult.Rejected) kv.idempotent("id", fourth)).code()).isEqualTo(ErrorCode.KEYSPACE_FULL);

        kv.etcd(command().setCompaction(CompactionRequest.newBuilder().setRevision(kv.etcdRevision())));
        clean();

        assertThat(kv.idempotent("id", fourth)).isEqualTo(new KvResult.Written(4, false));
        assertThat(kv.shard.reader().history(0, 1 << 20).after(0))
                .extracting(event -> event.item().orElseThrow().value()[3_000] - '0')
                .containsExactly(0, 1, 2, 3);
    }

    @Test
    void theHistoryStaysWithinItsSizeByWritesAloneAlsoAcrossRestarts() throws IOException {
        String value = "v".repeat(64 << 10);
        long most = 0;
        for (int i = 0; i < 600; i++) {
            kv.one(KvFixture.put("key", value));
            most = Math.max(most, keyspaceBytes());
            if (i % 50 == 0) {
                kv.reopen();
            }
        }

        // The window, a quarter more until the next compaction, and twice the 4 MiB of changes that pay for a step
        // of cleaning: one compaction waits for the cleaning of the one before.
        assertThat(most).isBetween(KvFixture.VERSIONS.bytes(), KvFixture.VERSIONS.bytes() * 5 / 4 + (8 << 20));
    }

    @Test
    void anIdleShardKeepsAnHourOfVersionsAndThenStopsAskingForCleanings() throws IOException {
        long rowsOfOneKey = 0;
        for (int i = 0; i < 10; i++) {
            kv.one(KvFixture.put("key", "value " + i));
            rowsOfOneKey = i == 0 ? rows() : rowsOfOneKey;
        }
        long last = kv.etcdRevision();

        while (kv.shard.reader().keyTable().nextCleaningMs() != Long.MAX_VALUE) {
            kv.nowMs = Math.max(kv.nowMs, kv.shard.reader().keyTable().nextCleaningMs());
            kv.reopen();
            clean();
            if (kv.nowMs < KvFixture.START_MS + KvFixture.VERSIONS.ageMs()) {
                assertThat(kv.shard.reader().readKeyspace(0, Keyspace::compacted))
                        .isZero();
            }
        }

        assertThat(kv.shard.reader().readKeyspace(0, Keyspace::compacted)).isEqualTo(last);
        assertThat(kv.nowMs).isLessThanOrEqualTo(KvFixture.START_MS + KvFixture.VERSIONS.ageMs() * 5 / 4);
        assertThat(rows()).isEqualTo(rowsOfOneKey);
    }

    @Test
    void aLeaseHasItsTimeLeftByTheLastEntry() throws IOException {
        long lease = 4_711;
        assertThat(kv.shard.reader().leaseLeftMs(0, lease)).isZero();
        kv.etcd(command()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(9)));

        kv.nowMs += 2_000;
        kv.one(KvFixture.put("key", "value"));

        assertThat(kv.shard.reader().leaseLeftMs(0, lease)).isEqualTo(7_000);
        assertThat(kv.shard.reader().leaseLeftMs(1, lease)).isZero();
    }

    @Test
    void aTableOfItsOwnKeepsVersionsOnlyForTheHistory() throws IOException {
        try (KvFixture own = new KvFixture(KvFixture.Rules.OWN_TABLE)) {
            own.etcd(command().setPut(put("key", 1)));
            for (int i = 0; i < 200; i++) {
                own.apply(IntStream.range(0, 20)
                        .mapToObj(key -> KvFixture.put("key", "v".repeat(500)))
                        .toArray(KvCommand[]::new));
            }

            assertThat(own.etcdRevision()).as("etcd's API has other keys").isEqualTo(2);
            assertThat(own.shard.checksum().entries()).as("of 8,000 rows").isLessThan(2_500);
            long first = own.shard.reader().historyFirst();
            assertThat(own.shard.reader().history(first - 1, 1 << 20).after(0)).hasSize((int) (4_001 - first));
        }
    }

    @Test
    void aValueOfFourKibibytesIsOnDiskOnce() throws IOException {
        Random random = new Random(4);
        try (RocksResources resources = new RocksResources(RocksResources.Budget.of(8 << 20, 64 << 20))) {
            kv.shard.close();
            kv.shard = KvStateMachine.open(resources, new RowCache(), new Formats1To3(), kv.root.resolve("whole"));
            kv.etcd(KvFixture.migration(true));
            for (int i = 0; i < 4_000; i++) {
                byte[] value = new byte[4_096];
                random.nextBytes(value);
                if (i % 2 == 0) {
                    kv.one(new KvCommand.Put("key-" + i, value, ContentTypes.DEFAULT, Precondition.NONE, 0));
                } else {
                    kv.etcd(command().setPut(put("key-" + i, 0).setValue(ByteString.copyFrom(value))));
                }
            }
            kv.shard.snapshot().close();

            assertThat(kv.shard.fileBytes() / (4_000.0 * 4_096)).isBetween(1.0, 1.25);
            kv.shard.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestoredKeyIsOneKeyWhicheverOfItsHalvesArrivesFirst(boolean isItemFirst) throws IOException {
        Restoration.Builder part = Restoration.newBuilder().setBackup("one");
        String value = "v".repeat(2_000);
        KeyValue saved = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFromUtf8(value))
                .setCreateRevision(2)
                .setModRevision(2)
                .setVersion(3)
                .setLease(LEASE)
                .build();
        KeyspaceCommand.Builder row = command()
                .setRestoration(part.clone()
                        .addRows(SavedRow.newBuilder()
                                .setKey(SavedKey.newBuilder().setKv(saved))));
        KvCommand item = new KvCommand.Put("key", Keys.bytes(value), "text/plain", Precondition.ABSENT, 0);

        kv.etcd(command().setRestoration(part));
        kv.one(KvFixture.put("only an item", "1", Precondition.ABSENT, 5_000));
        if (!isItemFirst) {
            kv.etcd(row);
        }
        assertThat(kv.one(item)).isEqualTo(new KvResult.Written(2, true));
        kv.etcd(row);
        kv.etcd(command()
                .setRestoration(part.addRows(SavedRow.newBuilder()
                                .setLease(SavedLease.newBuilder().setId(LEASE).setTtlS(9)))
                        .addRows(SavedRow.newBuilder().setRevision(5))));

        Item restored = kv.shard.reader().get("key").orElseThrow();
        assertThat(restored.contentType() + " " + restored.revision()).isEqualTo("text/plain 2");
        assertThat(restored.expiresAtMs()).isEqualTo(kv.nowMs + 9_000);
        List<KeyValue> ofEtcd = kv.shard.reader().readKeyspace(0, keyspace -> keyspace.keysAfter(ByteString.EMPTY));
        assertThat(ofEtcd).hasSize(2).startsWith(saved);
        assertThat(keyspaceBytes()).isLessThan(2L * value.length());
        assertThat(kv.shard.reader().history(0, 1 << 20).after(0)).hasSize(2);
    }

    @Test
    void anEarlyClientKeepsItsKeyWithATtlAndItsHistoryBesideARestore() throws IOException {
        String early = "e".repeat(2_000);
        String value = "s".repeat(2_000);
        kv.one(KvFixture.put("session", early, Precondition.NONE, 5_000));
        long expiresAtMs = kv.shard.reader().get("session").orElseThrow().expiresAtMs();
        KeyValue.Builder saved = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFromUtf8(value))
                .setCreateRevision(2)
                .setModRevision(2);
        Restoration.Builder part = Restoration.newBuilder().setBackup("one");

        kv.etcd(command().setRestoration(part));
        kv.one(KvFixture.put("key", value));
        kv.etcd(command()
                .setRestoration(part.addRows(SavedRow.newBuilder()
                                .setKey(SavedKey.newBuilder().setKv(saved)))
                        .addRows(SavedRow.newBuilder().setRevision(2))));

        assertThat(kv.value("key")).isEqualTo(value);
        assertThat(kv.value("session")).isEqualTo(early);
        assertThat(kv.shard.reader().get("session").orElseThrow().expiresAtMs()).isEqualTo(expiresAtMs);
        assertThat(kv.shard
                        .reader()
                        .history(0, 1 << 20)
                        .after(0)
                        .getFirst()
                        .item()
                        .orElseThrow()
                        .value())
                .isEqualTo(Keys.bytes(early));
        assertThat(kv.refusal(command().setRestoration(Restoration.newBuilder().setBackup("two"))))
                .contains("has other data");
    }

    @Test
    void aCompactBackupHasEachValueOnceAndTheSameItems() throws IOException {
        kv.one(KvFixture.put("a", "x".repeat(100_000)));
        kv.one(KvFixture.put("c", "expires", Precondition.NONE, 5_000));
        assertThat(backup(new ShardExport.Form(false, false, ExcludedKeyspaces.NONE), new ArrayList<>()))
                .as("etcd's API was never served")
                .noneMatch(BackupItem::isOfKeyspace);
        assertThat(backup(new ShardExport.Form(false, true, ExcludedKeyspaces.NONE), new ArrayList<>()))
                .anyMatch(BackupItem::isOfKeyspace);
        kv.etcd(command().setPut(put("b", 100_000)));
        kv.etcd(command().setPut(put("", 1).setKey(ByteString.copyFrom(new byte[] {'b', -1}))));
        List<Integer> sizes = new ArrayList<>();

        List<BackupItem> plain = backup(new ShardExport.Form(false, false, ExcludedKeyspaces.NONE), sizes);
        List<BackupItem> compact = backup(new ShardExport.Form(true, false, ExcludedKeyspaces.NONE), sizes);

        assertThat(plain).hasSize(7);
        assertThat(compact.stream()
                        .sorted(Comparator.comparing(BackupItem::isOfKeyspace))
                        .toList())
                .usingRecursiveComparison()
                .withEqualsForType(Arrays::equals, byte[].class)
                .isEqualTo(plain);
        assertThat(sizes.get(0)).isGreaterThan(400_000);
        assertThat(sizes.get(1)).isLessThan(202_000);
    }

    @Test
    void keysThatOnlyHttpHasWrittenKeepTheirRevisionsInARestore() throws IOException {
        kv.apply(KvFixture.put("k", "1"), KvFixture.put("k", "2"));
        List<BackupItem> items = backup(new ShardExport.Form(true, true, ExcludedKeyspaces.NONE), new ArrayList<>());
        assertThat(items.getLast().value()).isEqualTo(EtcdRow.httpOnlyEnd(kv.etcdRevision()));

        try (KvFixture restored = new KvFixture()) {
            Restoration.Builder part = Restoration.newBuilder().setBackup("one");
            restored.etcd(command().setRestoration(part));
            restored.one(KvFixture.put("k", "2"));
            for (BackupItem row :
                    items.stream().filter(BackupItem::isOfKeyspace).toList()) {
                part.addRows(SavedRow.parseFrom(row.value()));
            }
            restored.etcd(command().setRestoration(part));

            try (KvView before = kv.shard.reader().view();
                    KvView after = restored.shard.reader().view()) {
                assertThat(after.defaultKeyspace(ByteString.EMPTY))
                        .hasSize(1)
                        .isEqualTo(before.defaultKeyspace(ByteString.EMPTY));
            }
        }
    }

    @Test
    void aCompactBackupOfManyPartsHasTheItemsOfAPlainOne() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            String key = "key-" + random.nextInt(5_000);
            int bytes = random.nextBoolean() ? random.nextInt(20) : random.nextInt(5_000);
            if (random.nextBoolean()) {
                kv.etcd(command().setPut(put(key, bytes)));
            } else {
                kv.one(KvFixture.put(key, (i + "v").repeat(bytes / 4), Precondition.NONE, random.nextInt(3) * 5_000L));
            }
        }
        kv.nowMs += 7_000;
        kv.etcd(command().setPut(put("key-1-large", Limits.VALUE_BYTES_MAX + 1)));

        List<BackupItem> plain = backup(new ShardExport.Form(false, true, ExcludedKeyspaces.NONE), new ArrayList<>());
        List<BackupItem> compact = backup(new ShardExport.Form(true, true, ExcludedKeyspaces.NONE), new ArrayList<>());

        compact.sort(Comparator.comparing(BackupItem::isOfKeyspace));
        assertThat(compact)
                .hasSizeGreaterThan(3_000)
                .anyMatch(item -> item.ttlMs() == 3_000)
                .usingRecursiveComparison()
                .withEqualsForType(Arrays::equals, byte[].class)
                .isEqualTo(plain);
    }

    private List<BackupItem> backup(ShardExport.Form form, List<Integer> sizes) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(file, new BackupHeader("cluster", 1, "test", 1));
        try (KvView view = kv.shard.reader().view()) {
            writer.shard(out -> ShardExport.write(view, 0, form, out));
        }
        writer.finish();
        sizes.add(file.size());
        BackupReader reader = new BackupReader(new ByteArrayInputStream(file.toByteArray()));
        List<BackupItem> items = new ArrayList<>();
        for (List<BackupItem> next = reader.next(); !next.isEmpty(); next = reader.next()) {
            items.addAll(next);
        }
        return items;
    }

    @Test
    void keysThatAnEarlierRestoreHasNumberedKeepTheirOwnValues() throws IOException {
        Restoration.Builder part = Restoration.newBuilder().setBackup("second");
        List<String> names = List.of("b", "c", "d");
        kv.etcd(command().setRestoration(part));
        for (String name : List.of("b", "c")) {
            kv.one(KvFixture.put(name, name.repeat(2_000)));
        }

        for (int i = 0; i < names.size(); i++) {
            KeyValue.Builder saved = KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8(names.get(i)))
                    .setValue(ByteString.copyFromUtf8(names.get(i).repeat(2_000)))
                    .setCreateRevision(1)
                    .setModRevision(1)
                    .setVersion(1);
            part.addRows(SavedRow.newBuilder()
                    .setKey(SavedKey.newBuilder().setKv(saved).setChange((i + 1) % 3)));
        }
        kv.etcd(command().setRestoration(part));
        kv.one(KvFixture.put("e", "e".repeat(2_000)));
        kv.etcd(command().setRestoration(part.addRows(SavedRow.newBuilder().setRevision(5))));

        for (String name : List.of("b", "c", "d", "e")) {
            assertThat(kv.value(name)).isEqualTo(name.repeat(2_000));
        }
    }

    @Test
    void aVersionThatOutlivesItsDeletionIsInNoRead() throws IOException {
        // With the 1,998 older rows of this key, the first step of cleaning ends between the two rows of the next one.
        ByteString first = ByteString.copyFrom(new byte[] {1, (byte) 0xff});
        for (int i = 0; i < 1_999; i++) {
            kv.etcd(command().setPut(PutRequest.newBuilder().setKey(first)));
        }
        kv.one(KvFixture.put("gone", "1"));
        kv.one(KvFixture.delete("gone"));
        kv.one(KvFixture.put("other", "1"));
        kv.etcd(command().setCompaction(CompactionRequest.newBuilder().setRevision(kv.etcdRevision())));
        clean();
        kv.nowMs += 120_000;
        kv.one(KvFixture.put("other", "2"));

        clean();

        RangeRequest gone = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("gone"))
                .setRevision(kv.etcdRevision())
                .build();
        assertThat(((RangeResponse) kv.shard.reader().readKey(0, gone).answer()).getCount())
                .isZero();
    }

    @Test
    void aKeyWithATtlThatIsTooLargeForAnItemIsInTheRowsOfABackup() throws IOException {
        kv.one(KvFixture.put("grows", "small", Precondition.NONE, 60_000));
        kv.etcd(command().setPut(put("grows", Limits.VALUE_BYTES_MAX + 1).setIgnoreLease(true)));

        try (KvView view = kv.shard.reader().view()) {
            KvView.Saved saved = view.keyspace(0, Optional.empty()).getFirst();
            assertThat(view.items(Optional.empty())).isEmpty();
            assertThat(saved.row().hasKey() && !saved.isCopyOfExpiringKey()).isTrue();
            assertThat(saved.item()).isEmpty();
        }
    }
}
