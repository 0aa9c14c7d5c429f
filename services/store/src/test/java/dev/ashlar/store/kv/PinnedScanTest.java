package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.MvccKeyspace;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvFrames;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanPage;
import dev.ashlar.store.kv.scan.ScanRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Pages of one shard at the revision of a list's first page. */
class PinnedScanTest {
    private static final ScanRequest ALL = new ScanRequest("", "", "", 10_000, false, false, Optional.empty());
    private static final int BYTES_MAX = Limits.SCAN_PAGE_BYTES_MAX;

    enum Kind {
        DEFAULT,
        ONE_OF_SEVERAL_SHARDS,
        KEYSPACE
    }

    /** The keys span several steps of a backward scan, and one has more versions than a step has rows. */
    @ParameterizedTest
    @EnumSource(Kind.class)
    void pagesHaveTheKeysOfTheirRevisionInBothDirections(Kind kind) throws IOException {
        KvFixture.Rules rules =
                kind == Kind.ONE_OF_SEVERAL_SHARDS ? KvFixture.Rules.OWN_TABLE : KvFixture.Rules.SHARED_TABLE;
        try (KvFixture kv = new KvFixture(rules, 16 << 20)) {
            KeyspaceRef keyspace = kind == Kind.KEYSPACE ? create(kv) : KeyspaceRef.KEY_TABLE;
            KeyReader reader = kv.shard.reader().keys(keyspace);
            Random random = new Random(kind.ordinal());
            NavigableMap<String, String> model = new TreeMap<>();
            Map<Long, NavigableMap<String, String>> past = new TreeMap<>();
            for (int round = 0; round < 5; round++) {
                List<KvEnvelope> entry = new ArrayList<>();
                for (int i = 0; i < 900; i++) {
                    String key = i % 5 == 0 ? "k500" : i % 50 == 1 ? "\0".repeat(1 + i % 3) : "k" + random.nextInt(999);
                    String value = round + "/" + i + (i % 40 == 0 ? "v".repeat(2_000) : "");
                    boolean deletes = random.nextInt(round == 3 ? 2 : 5) == 0;
                    model.compute(key, (_, _) -> deletes ? null : value);
                    KvCommand command = deletes ? KvFixture.delete(key) : KvFixture.put(key, value);
                    entry.add(KvEnvelope.of(command, kv.nowMs, Optional.empty()).in(keyspace));
                }
                kv.shard.apply(new LogEntry(
                        ++kv.index, entry.stream().map(KvCommandCodec::encode).toList(), List.of()));
                kv.shard.endOfTurn();
                past.put(reader.scan(ALL.at(ScanRequest.NEWEST), 1).revision(), new TreeMap<>(model));
            }

            assertThat(past).hasSize(5);
            for (var then : past.entrySet()) {
                for (boolean reverse : List.of(false, true)) {
                    for (String to : List.of("", "k500", "k77", "\0")) {
                        String from = to.equals("k77") ? "k2" : "";
                        NavigableMap<String, String> keys =
                                then.getValue().subMap(from, true, to.isEmpty() ? "z" : to, false);
                        ScanRequest first = new ScanRequest(
                                "", from, to, 1 + random.nextInt(400), reverse, false, Optional.empty());
                        assertThat(readAll(reader, first.at(then.getKey())))
                                .as("%s at %d", first, then.getKey())
                                .isEqualTo(List.copyOf((reverse ? keys.descendingMap() : keys).entrySet()));
                        ScanRequest counting = first.forCount(1).inPages(first.limit(), true);
                        assertThat(count(reader, counting.at(then.getKey())))
                                .as("%s at %d", counting, then.getKey())
                                .isEqualTo(keys.size());
                    }
                }
            }
        }
    }

    private static List<Map.Entry<String, String>> readAll(KeyReader reader, ScanRequest first) throws IOException {
        List<Map.Entry<String, String>> all = new ArrayList<>();
        ScanPage page = reader.scan(first, BYTES_MAX);
        while (true) {
            page.items()
                    .forEach(item -> all.add(Map.entry(item.key(), new String(item.value(), StandardCharsets.UTF_8))));
            if (!page.more()) {
                return all;
            }
            page = reader.scan(first.after(page.items().getLast().key()), BYTES_MAX);
        }
    }

    private static int count(KeyReader reader, ScanRequest request) throws IOException {
        ScanPage page = reader.scan(request, BYTES_MAX);
        assertThat(page.items()).hasSizeLessThanOrEqualTo(request.reverse() ? request.limit() : 1);
        int rest =
                page.more() ? count(reader, request.after(page.items().getLast().key())) : 0;
        return page.counted() + page.items().size() + rest;
    }

    @Test
    void aCountOmitsTheSameKeysAsAList() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            kv.apply(KvFixture.put("a", "1"), KvFixture.put("c", "1"));
            kv.etcd(KeyspaceCommand.newBuilder().setPut(put(ByteString.copyFrom(new byte[] {'b', -1}), 1)));

            ScanPage page = kv.shard.reader().scan(ALL.forCount(1).at(ScanRequest.NEWEST), BYTES_MAX);

            assertThat(page.counted() + page.items().size()).isEqualTo(2);
            assertThat(page.omits()).isTrue();
        }
    }

    private static KeyspaceRef create(KvFixture kv) throws IOException {
        KeyspaceCommand.Builder creation = KeyspaceCommand.newBuilder()
                .setCreation(KeyspaceCreation.newBuilder().setName("team"));
        return new KeyspaceRef(((KeyspaceEntry) kv.etcd(creation).answer()).getNumber(), false);
    }

    private static PutRequest.Builder put(ByteString key, int bytes) {
        return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes]));
    }

    private static ScanPage scan(KvFixture kv, long revision) throws IOException {
        return kv.shard.reader().scan(ALL.at(revision), BYTES_MAX);
    }

    @Test
    void aRevisionBeforeACompactionOrInTheFutureIsGone() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            kv.one(KvFixture.put("a", "1"));
            long first = scan(kv, ScanRequest.NEWEST).revision();
            kv.apply(KvFixture.put("a", "22"), KvFixture.delete("a"));

            kv.etcd(KeyspaceCommand.newBuilder()
                    .setCompaction(CompactionRequest.newBuilder().setRevision(first + 1)));
            kv.etcd(KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));

            assertThat(scan(kv, first + 1).items().getFirst().value()).hasSize(2);
            for (long revision : List.of(first, first + 3)) {
                assertThatThrownBy(() -> scan(kv, revision))
                        .isInstanceOfSatisfying(ApiException.class, gone -> assertThat(gone.code())
                                .isEqualTo(ErrorCode.COMPACTED));
            }
        }
    }

    @Test
    void aPageHasTheLargestValueAndTellsOfANameThatItCannotHave() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            int bytes = Limits.STORED_VALUE_BYTES_MAX - 10;
            kv.etcd(KeyspaceCommand.newBuilder().setPut(put(ByteString.copyFromUtf8("large"), bytes)));
            ScanPage first = scan(kv, ScanRequest.NEWEST);
            kv.etcd(KeyspaceCommand.newBuilder().setPut(put(ByteString.fromHex("ff"), 1)));

            ScanPage sent =
                    KvFrames.readPage(KvFrames.page(scan(kv, first.revision()))).orElseThrow();

            assertThat(sent.items().getFirst().value()).hasSize(bytes);
            assertThat(sent.revision()).isEqualTo(first.revision());
            assertThat(sent.omits()).isFalse();
            assertThat(scan(kv, ScanRequest.NEWEST).omits()).isTrue();
        }
    }

    @Test
    void aLargeRevocationIsOneInstant() throws IOException {
        try (KvFixture kv = new KvFixture()) {
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)));
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < 11_000; i++) {
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(put(ByteString.copyFromUtf8("k" + i), 1).setLease(7)));
            }
            kv.etcd(KeyspaceCommand.newBuilder().setTxn(txn));
            kv.one(KvFixture.put("stays", "1"));
            long before = scan(kv, ScanRequest.NEWEST).revision();

            Applied step = kv.etcd(KeyspaceCommand.newBuilder()
                    .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7)));
            ScanPage during = scan(kv, ScanRequest.NEWEST);

            assertThat(MvccKeyspace.isUnfinished(step)).isTrue();
            assertThat(during.items()).extracting(Item::key).containsExactly("stays");
            assertThat(readAll(kv.shard.reader(), ALL.at(before))).hasSize(11_001);
            while (MvccKeyspace.isUnfinished(step)) {
                assertThat(scan(kv, during.revision()).items()).hasSize(1);
                step = kv.etcd(KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
            }
            kv.one(KvFixture.put("later", "1"));
            assertThat(scan(kv, during.revision()).items()).hasSize(1);
        }
    }
}
