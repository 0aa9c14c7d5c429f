package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedKey;
import dev.ashlar.etcd.proto.TxnRequest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Random changes of a keyspace beside a model that keeps a whole map for each revision. Reads at every revision, the events,
 * the index of ttls and the errors must agree, also while compactions are cleaned up step by step.
 */
class KeyspaceModelTest {
    private static final int STEPS = 600;
    /** Few keys, so that they meet; zero bytes and common beginnings, since rows contain them. */
    private static final List<ByteString> KEYS =
            List.of(key("a"), key("a\0"), key("a\0b"), key("ab"), key("b"), key("b\1"), key("\0"), key("\u00ff"));

    private final Table.Changing table = MemoryTable.empty();
    private final List<TreeMap<ByteString, String>> revisions = new ArrayList<>();
    private final Map<ByteString, Long> expiries = new HashMap<>();
    private long nowMs = 1_000;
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
            switch (random.nextInt(17)) {
                case 0 -> compact(keyspace, random);
                case 1 -> apply(keyspace, KeyspaceCommand.newBuilder().setCleaning(Cleaning.getDefaultInstance()));
                case 2, 3 -> deleteRange(keyspace, random);
                case 4 -> txn(keyspace, random);
                case 5 -> keyspace = MvccKeyspace.open(table, 7);
                case 6, 7 -> putWithTtl(keyspace, random);
                case 8 -> renew(keyspace, random);
                case 9 -> expire(keyspace, random);
                default -> put(keyspace, random);
            }
            assertThat(keyspace.revision()).isEqualTo(revisions.size() - 1L);
            checkReads(keyspace, random);
            expiries.keySet().retainAll(revisions.getLast().keySet());
            checkTtls(keyspace, expiries);
        }
        checkEvents(keyspace);
        checkRestore(keyspace);
        checkSeeding();
    }

    /** The index has exactly the keys with a ttl, at the times that their versions have. */
    private static void checkTtls(Keyspace keyspace, Map<ByteString, Long> expected) throws IOException {
        List<KeyExpiry> index = keyspace.expiringKeys(0, Long.MAX_VALUE, Integer.MAX_VALUE);
        assertThat(index)
                .extracting(one -> Map.entry(one.getKey(), one.getExpiresAtMs()))
                .containsExactlyInAnyOrderElementsOf(expected.entrySet());
        for (ByteString key : KEYS) {
            assertThat(keyspace.versions
                            .newest(key)
                            .map(KeyVersion::getExpiresAtMs)
                            .orElse(0L))
                    .isEqualTo(expected.getOrDefault(key, 0L));
        }
    }

    private void putWithTtl(MvccKeyspace keyspace, Random random) throws IOException {
        putWithTtl(keyspace, any(random), nowMs + 1 + random.nextInt(20));
    }

    private void putWithTtl(MvccKeyspace keyspace, ByteString key, long expiresAtMs) throws IOException {
        TreeMap<ByteString, String> next = next();
        next.put(key, "ttl " + revisions.size());
        revisions.add(next);
        expiries.put(key, expiresAtMs);
        KeyVersion.Builder attributes = KeyVersion.newBuilder().setExpiresAtMs(expiresAtMs);
        keyspace.revisionOfKv().put(key, ByteString.copyFromUtf8(next.get(key)), attributes);
        keyspace.endCommandOfKv(nowMs);
    }

    private void renew(MvccKeyspace keyspace, Random random) throws IOException {
        ByteString key = any(random);
        if (expiries.containsKey(key)) {
            long toMs = nowMs + 1 + random.nextInt(20);
            keyspace.renew(key, expiries.put(key, toMs), toMs);
        }
    }

    /** Proposes every expiry, of which only those take effect that are due. */
    private void expire(MvccKeyspace keyspace, Random random) throws IOException {
        nowMs += random.nextInt(10);
        for (KeyExpiry proposal : keyspace.expiringKeys(0, Long.MAX_VALUE, KEYS.size())) {
            if (expiries.get(proposal.getKey()) <= nowMs) {
                TreeMap<ByteString, String> next = next();
                next.remove(proposal.getKey());
                revisions.add(next);
            }
            apply(keyspace, KeyspaceCommand.newBuilder().setKeyExpiry(proposal));
        }
    }

    /**
     * Restores all keys twice over those of an early client. That client keeps a key that has a ttl in the backup too,
     * or that the backup lacks.
     */
    private void checkRestore(MvccKeyspace keyspace) throws IOException {
        ByteString inBoth = KEYS.get(0);
        putWithTtl(keyspace, inBoth, nowMs + 7);
        Map<ByteString, Long> expected = new HashMap<>();
        MvccKeyspace target = MvccKeyspace.open(table, 8);
        for (ByteString early : KEYS.subList(0, 4)) {
            target.revisionOfKv().put(early, early, KeyVersion.newBuilder().setExpiresAtMs(99_999));
            target.endCommandOfKv(nowMs);
            expected.put(early, 99_999L);
        }
        Restoration.Builder part = Restoration.newBuilder().setBackup("b");
        for (UnreadRow unread : keyspace.saved(Optional.empty())) {
            SavedKey.Builder key =
                    part.addRowsBuilder().mergeFrom(unread.content().read()).getKeyBuilder();
            ByteString name = key.getKv().getKey();
            if (expiries.containsKey(name)) {
                key.setTtlMs(expiries.get(name));
                expected.putIfAbsent(name, nowMs + expiries.get(name));
            } else {
                expected.remove(name);
            }
        }

        apply(target, KeyspaceCommand.newBuilder().setRestoration(part));
        apply(target, KeyspaceCommand.newBuilder().setRestoration(part));

        checkTtls(target, expected);
    }

    private void checkSeeding() throws IOException {
        RowKeys rows = new RowKeys(7);
        expiries.forEach((key, atMs) -> table.delete(rows.ttl(atMs, key)));
        for (Map.Entry<ByteString, Long> expiry : expiries.entrySet()) {
            new KeyspaceReset(table, 7).moveExpiry(rows.ttl(expiry.getValue(), expiry.getKey()), 500);
            expiry.setValue(expiry.getValue() + 500);
        }

        checkTtls(Keyspace.view(table, 7), expiries);
    }

    private Applied apply(MvccKeyspace keyspace, KeyspaceCommand.Builder command) throws IOException {
        return keyspace.apply(command.setFormat(5).build(), nowMs);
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
        boolean keepsTtl = expiries.containsKey(key) && random.nextBoolean();
        if (!keepsTtl) {
            expiries.remove(key);
        }
        PutRequest.Builder put = putOf(key, next.get(key)).toBuilder().setIgnoreLease(keepsTtl);
        apply(keyspace, KeyspaceCommand.newBuilder().setPut(put));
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
            txn.getSuccessList()
                    .forEach(step -> expiries.remove(step.getRequestPut().getKey()));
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
