package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.HashKVRequest;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Random changes of a keyspace beside a model that keeps a whole map for each revision. Reads at every revision, the events
 * and the errors must agree, also while compactions are cleaned up step by step.
 */
class KeyspaceModelTest {
    private static final int STEPS = 600;
    /** Few keys, so that they meet; zero bytes and common beginnings, since rows contain them. */
    private static final List<ByteString> KEYS =
            List.of(key("a"), key("a\0"), key("a\0b"), key("ab"), key("b"), key("b\1"), key("\0"), key("\u00ff"));

    private final Table.Changing table = MemoryTable.empty();
    private final List<TreeMap<ByteString, String>> revisions = new ArrayList<>();
    private long compacted;
    private Message compactedHash;

    private static ByteString key(String text) {
        return ByteString.copyFrom(text, ISO_8859_1);
    }

    private static String text(ByteString key, String value) {
        return key.toString(ISO_8859_1) + "=" + value;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void agreesWithModel(long seed) throws IOException {
        Random random = new Random(seed);
        MvccKeyspace keyspace = MvccKeyspace.open(table, 7);
        // Revisions 0 and 1 are empty, as in etcd.
        revisions.add(new TreeMap<>(KeyRange::compare));
        revisions.add(new TreeMap<>(KeyRange::compare));
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(12)) {
                case 0 -> compact(keyspace, random);
                case 1 -> apply(keyspace, KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
                case 2, 3 -> deleteRange(keyspace, random);
                case 4 -> txn(keyspace, random);
                case 5 -> keyspace = MvccKeyspace.open(table, 7);
                default -> put(keyspace, random);
            }
            assertThat(keyspace.revision()).isEqualTo(revisions.size() - 1L);
            checkReads(keyspace, random);
        }
        checkEvents(keyspace);
    }

    private static Applied apply(MvccKeyspace keyspace, KeyspaceCommand.Builder command) throws IOException {
        return keyspace.apply(command.build(), 1_000);
    }

    private static ByteString any(Random random) {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    private TreeMap<ByteString, String> next() {
        TreeMap<ByteString, String> next = new TreeMap<>(KeyRange::compare);
        next.putAll(revisions.getLast());
        return next;
    }

    private void put(MvccKeyspace keyspace, Random random) throws IOException {
        ByteString key = any(random);
        TreeMap<ByteString, String> next = next();
        next.put(key, "value " + revisions.size());
        revisions.add(next);
        apply(keyspace, KeyspaceCommand.newBuilder().setPut(putOf(key, next.get(key))));
    }

    private static PutRequest putOf(ByteString key, String value) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private void deleteRange(MvccKeyspace keyspace, Random random) throws IOException {
        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                .setKey(any(random))
                .setRangeEnd(random.nextBoolean() ? ByteString.EMPTY : any(random))
                .build();
        KeyRange range = new KeyRange(delete.getKey(), delete.getRangeEnd());
        TreeMap<ByteString, String> next = next();
        if (next.keySet().removeIf(range::contains)) {
            revisions.add(next);
        }
        apply(keyspace, KeyspaceCommand.newBuilder().setDeleteRange(delete));
    }

    /** Deletes one key and puts two others, or is refused as a whole because its last step names an unknown lease. */
    private void txn(MvccKeyspace keyspace, Random random) throws IOException {
        ByteString deleted = any(random);
        TreeMap<ByteString, String> next = next();
        next.remove(deleted);
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(deleted)));
        for (ByteString key :
                KEYS.stream().filter(key -> !key.equals(deleted)).limit(2).toList()) {
            next.put(key, "txn " + revisions.size());
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, next.get(key))));
        }
        if (random.nextBoolean()) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(putOf(deleted, "never").toBuilder().setLease(99)));
            KeyspaceCommand.Builder refused = KeyspaceCommand.newBuilder().setTxn(txn);
            assertThatThrownBy(() -> apply(keyspace, refused)).hasMessage(EtcdError.LEASE_NOT_FOUND.text());
        } else {
            revisions.add(next);
            apply(keyspace, KeyspaceCommand.newBuilder().setTxn(txn));
        }
    }

    private void compact(MvccKeyspace keyspace, Random random) throws IOException {
        long revision = random.nextInt(revisions.size() + 1);
        KeyspaceCommand.Builder command = KeyspaceCommand.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision));
        if (revision >= revisions.size()) {
            assertThatThrownBy(() -> apply(keyspace, command)).hasMessage(EtcdError.FUTURE_REVISION.text());
        } else if (compacted > 0 && revision <= compacted) {
            assertThatThrownBy(() -> apply(keyspace, command)).hasMessage(EtcdError.COMPACTED.text());
        } else {
            Message before = hash(keyspace, revision);
            apply(keyspace, command);
            compacted = revision;
            compactedHash = before;
        }
    }

    private static Message hash(MvccKeyspace keyspace, long revision) throws IOException {
        return keyspace.hash(HashKVRequest.newBuilder().setRevision(revision).build())
                .answer();
    }

    private void checkReads(MvccKeyspace keyspace, Random random) throws IOException {
        if (compacted > 0) {
            assertThat(hash(keyspace, compacted))
                    .as("hash since the compaction")
                    .isEqualTo(compactedHash);
        }
        long revision = random.nextInt(revisions.size() + 1);
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(any(random))
                .setRangeEnd(random.nextBoolean() ? any(random) : ByteString.copyFrom(new byte[1]))
                .setRevision(revision)
                .setLimit(random.nextInt(4))
                .build();
        if (revision >= revisions.size()) {
            assertThatThrownBy(() -> keyspace.range(request)).hasMessage(EtcdError.FUTURE_REVISION.text());
            return;
        }
        if (revision > 0 && revision < compacted) {
            assertThatThrownBy(() -> keyspace.range(request)).hasMessage(EtcdError.COMPACTED.text());
            return;
        }
        KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
        Map<ByteString, String> then = revision == 0 ? revisions.getLast() : revisions.get((int) revision);
        List<String> expected = then.entrySet().stream()
                .filter(entry -> range.contains(entry.getKey()))
                .map(entry -> text(entry.getKey(), entry.getValue()))
                .toList();
        RangeResponse answer = (RangeResponse) keyspace.range(request).answer();
        int limit = request.getLimit() == 0 ? expected.size() : (int) Math.min(request.getLimit(), expected.size());
        assertThat(answer.getCount()).isEqualTo(expected.size());
        assertThat(answer.getMore()).isEqualTo(limit < expected.size());
        assertThat(answer.getKvsList().stream()
                        .map(kv -> text(kv.getKey(), kv.getValue().toStringUtf8()))
                        .toList())
                .isEqualTo(expected.subList(0, limit));
    }

    /** The events after the compacted revision lead from each map to the next one, and their size is known. */
    private void checkEvents(MvccKeyspace keyspace) throws IOException {
        TreeMap<ByteString, String> now = new TreeMap<>(KeyRange::compare);
        now.putAll(revisions.get((int) Math.max(1, compacted)));
        long next = Math.max(1, compacted) + 1;
        int change = 0;
        while (next < revisions.size()) {
            // A small limit, so that many reads are needed, and revisions of three changes come in parts.
            Changes changes = keyspace.changes(new ChangeQuery(next, change, true, 500, false));
            for (Event event : changes.events()) {
                KeyValue kv = event.getKv();
                String before = event.hasPrevKv() ? event.getPrevKv().getValue().toStringUtf8() : null;
                String old = event.getType() == Event.EventType.PUT
                        ? now.put(kv.getKey(), kv.getValue().toStringUtf8())
                        : now.remove(kv.getKey());
                assertThat(before).isEqualTo(old);
            }
            if (changes.isPartial()) {
                assertThat(changes.nextChange()).isGreaterThan(change);
            } else {
                assertThat(changes.to()).isGreaterThanOrEqualTo(next);
                assertThat(now).isEqualTo(revisions.get((int) changes.to()));
            }
            change = changes.nextChange();
            next = changes.to() + 1;
        }
        long[] bytes = new long[1];
        RowKeys rows = new RowKeys(7);
        table.scan(rows.change(0, 0), rows.end(RowKeys.CHANGE), (row, value) -> {
            bytes[0] += value.length;
            return true;
        });
        assertThat(keyspace.bytes()).isEqualTo(bytes[0]);
    }
}
