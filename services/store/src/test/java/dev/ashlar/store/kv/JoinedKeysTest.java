package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.Joining;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.LeaseExpiry;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.row.Item;

import static org.assertj.core.api.Assertions.assertThat;

/** The mirror of data format 3: a change by either API shows in both, in the same entry of the log. */
class JoinedKeysTest {
    private static final long BYTES = 1 << 20;

    private KvFixture kv;

    @BeforeEach
    void open() throws IOException {
        kv = new KvFixture(KvFixture.Rules.FORMAT_3);
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    private static KeyspaceCommand.Builder command() {
        return KeyspaceCommand.newBuilder().setKeyspace(Keyspaces.DEFAULT);
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static PutRequest.Builder etcdPut(String key, String value) {
        return PutRequest.newBuilder().setKey(text(key)).setValue(text(value));
    }

    private static DeleteRangeRequest.Builder etcdDelete(String from, String to) {
        return DeleteRangeRequest.newBuilder().setKey(text(from)).setRangeEnd(text(to));
    }

    /** Applies a command of etcd's API as one entry. Returns its refusal; empty when there is none. */
    private String etcd(KeyspaceCommand.Builder command) throws IOException {
        return kv.refusal(command);
    }

    private Map<String, String> inEtcd() throws IOException {
        return kv.shard.reader().readKeyspace(Keyspaces.DEFAULT, keyspace -> {
            Map<String, String> keys = new TreeMap<>();
            for (List<KeyValue> part = keyspace.keysAfter(ByteString.EMPTY);
                    !part.isEmpty();
                    part = keyspace.keysAfter(part.getLast().getKey())) {
                part.forEach(key ->
                        keys.put(key.getKey().toStringUtf8(), key.getValue().toStringUtf8()));
            }
            return keys;
        });
    }

    private Map<String, String> inKv() throws IOException {
        try (KvView view = kv.shard.reader().view()) {
            Map<String, String> keys = new TreeMap<>();
            for (Item item : view.items(Optional.empty())) {
                keys.put(item.key(), new String(item.value(), StandardCharsets.UTF_8));
            }
            return keys;
        }
    }

    private long etcdRevision() {
        return kv.shard
                .reader()
                .keyspaces()
                .get(Keyspaces.DEFAULT)
                .orElseThrow()
                .revision();
    }

    @Test
    void separateKeysStaySeparate() throws IOException {
        kv.one(KvFixture.put("own", "1"));
        etcd(command().setPut(etcdPut("other", "2")));

        assertThat(inKv()).isEqualTo(Map.of("own", "1"));
        assertThat(inEtcd()).isEqualTo(Map.of("other", "2"));
    }

    @Test
    void eachChangeShowsInBoth() throws IOException {
        kv.join();

        kv.one(KvFixture.put("a", "by http"));
        etcd(command().setPut(etcdPut("b", "by etcd")));
        etcd(command().setPut(etcdPut("a", "again by etcd")));
        kv.one(KvFixture.put("b", "again by http"));

        assertThat(inKv()).isEqualTo(Map.of("a", "again by etcd", "b", "again by http"));
        assertThat(inEtcd()).isEqualTo(inKv());

        kv.one(KvFixture.delete("a"));
        etcd(command().setDeleteRange(etcdDelete("b", "")));

        assertThat(inKv()).isEmpty();
        assertThat(inEtcd()).isEmpty();
    }

    @Test
    void existingKeysAreJoinedAndThoseOfHttpCount() throws IOException {
        kv.one(KvFixture.put("both", "http"));
        kv.one(KvFixture.put("http", "1"));
        kv.one(KvFixture.put("same", "3"));
        etcd(command().setPut(etcdPut("both", "etcd")));
        etcd(command().setPut(etcdPut("etcd", "2")));
        etcd(command().setPut(etcdPut("same", "3")));
        long revisionOfSame = etcdRevision();

        kv.join();

        assertThat(inKv()).isEqualTo(Map.of("both", "http", "http", "1", "etcd", "2", "same", "3"));
        assertThat(inEtcd()).isEqualTo(inKv());
        assertThat(etcdRevision()).as("one revision for all differences").isEqualTo(revisionOfSame + 1);
    }

    @Test
    void etcdIsClosedWhileKeysMayBeMissing() throws IOException {
        kv.one(KvFixture.put("old", "1"));
        etcd(command().setJoining(Joining.getDefaultInstance()));

        assertThat(etcd(command().setPut(etcdPut("b", "2")))).contains(EtcdError.JOINING.text());
        kv.one(KvFixture.put("new", "3"));

        assertThat(inEtcd()).isEqualTo(Map.of("new", "3"));
    }

    @Test
    void watchesMissNoChangeWhileKeysAreJoined() throws IOException {
        etcd(command().setPut(etcdPut("before", "1")));
        etcd(command().setJoining(Joining.getDefaultInstance()));
        kv.one(KvFixture.put("meanwhile", "2"));

        List<Event> events = kv.shard.reader().readKeyspace(Keyspaces.DEFAULT, keyspace -> keyspace.changes(from(1))
                .events());

        assertThat(events)
                .extracting(event -> event.getKv().getKey().toStringUtf8())
                .containsExactly("before", "meanwhile");
    }

    /** Regression: such a command applied the last write of etcd's API to {@code /v1/kv} once more. */
    @Test
    void aCommandAboutAnotherKeyspaceChangesNoKey() throws IOException {
        kv.join();
        etcd(command().setPut(etcdPut("key", "old")));
        kv.one(KvFixture.put("key", "new"));

        etcd(command().setCreation(KeyspaceCreation.newBuilder().setName("team")));

        assertThat(inKv()).isEqualTo(Map.of("key", "new")).isEqualTo(inEtcd());
    }

    @Test
    void theEndOfALeaseSharesItsEntryUnlessItHasManyKeys() throws IOException {
        etcd(command().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)));
        KeyspaceCommand revoke = command()
                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7))
                .build();
        assertThat(measuredRows(revoke)).isLessThan(Limits.ENTRY_ROWS_MAX / 10);

        for (int i = 1; i < Limits.ENTRY_ROWS_MAX; i++) {
            etcd(command().setPut(etcdPut("key-" + i, "value").setLease(7)));
        }

        assertThat(measuredRows(revoke)).isEqualTo(Limits.ENTRY_ROWS_MAX);
    }

    private int measuredRows(KeyspaceCommand command) {
        var costs = kv.shard.costs().measure(List.of(new KeyspaceSubmission(command, null)), false);
        return ((CommandCosts.Work) costs.join().getFirst()).rows();
    }

    @Test
    void aTransactionHasOneRevision() throws IOException {
        kv.join();
        long before = etcdRevision();

        kv.one(new KvCommand.Txn(
                List.of(),
                List.of(
                        new TxnOp.Put((KvCommand.Put) KvFixture.put("a", "1")),
                        new TxnOp.Put((KvCommand.Put) KvFixture.put("b", "2")),
                        new TxnOp.Put((KvCommand.Put) KvFixture.put("a", "3"))),
                List.of()));

        assertThat(etcdRevision()).isEqualTo(before + 1);
        List<Event> events = kv.shard.reader().readKeyspace(Keyspaces.DEFAULT, keyspace -> keyspace.changes(
                        from(before + 1))
                .events());
        assertThat(events)
                .extracting(event -> event.getKv().getKey().toStringUtf8() + "="
                        + event.getKv().getValue().toStringUtf8())
                .containsExactly("a=3", "b=2");
        assertThat(inKv()).isEqualTo(Map.of("a", "3", "b", "2"));
    }

    @Test
    void keysWithATtlOrALeaseEndInBoth() throws IOException {
        kv.join();
        kv.one(KvFixture.put("ttl", "1", Precondition.NONE, 1_000));
        etcd(command().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(1)));
        etcd(command().setPut(etcdPut("leased", "2").setLease(7)));
        long ttlRevision = kv.shard.reader().get("ttl").orElseThrow().revision();
        kv.nowMs += 1_000;

        kv.one(new KvCommand.Expire("ttl", ttlRevision));
        etcd(command().setLeaseExpiry(LeaseExpiry.newBuilder().setLease(7).setExpiresAtMs(kv.nowMs)));

        assertThat(inKv()).isEmpty();
        assertThat(inEtcd()).isEmpty();
    }

    @Test
    void httpHasNoKeysThatItCouldNotHaveWritten() throws IOException {
        kv.join();
        String large = "x".repeat(Limits.VALUE_BYTES_MAX + 1);
        kv.one(KvFixture.put("grows", "1"));

        etcd(command()
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[] {(byte) 0xff}))
                        .setValue(text("no text"))));
        etcd(command().setPut(etcdPut("k".repeat(Limits.KEY_BYTES_MAX + 1), "long name")));
        etcd(command().setPut(etcdPut("grows", large)));

        assertThat(inKv()).isEmpty();
        assertThat(inEtcd()).hasSize(3).containsEntry("grows", large);

        etcd(command().setPut(etcdPut("grows", "2")));

        assertThat(inKv()).isEqualTo(Map.of("grows", "2"));
    }

    /** Whatever clients do: both have the same keys, also after a restart, and every replica has the same rows. */
    @Test
    void bothStayEqual() throws IOException {
        Random random = new Random(27);
        for (int i = 0; i < 20; i++) {
            change(random);
        }
        kv.join();
        for (int i = 0; i < 600; i++) {
            change(random);
            if (i % 100 == 50) {
                kv.reopen();
            }
            assertThat(inEtcd()).as("after change %d", i).isEqualTo(inKv());
        }
        assertThat(inKv()).isNotEmpty();
    }

    private void change(Random random) throws IOException {
        String key = "key-" + random.nextInt(8);
        String other = "key-" + random.nextInt(8);
        String value = "value " + random.nextInt(1_000);
        switch (random.nextInt(8)) {
            case 0, 1 -> kv.one(KvFixture.put(key, value));
            case 2 -> kv.one(KvFixture.delete(key));
            case 3 ->
                kv.one(new KvCommand.Txn(
                        List.of(),
                        List.of(new TxnOp.Delete(key), new TxnOp.Put((KvCommand.Put) KvFixture.put(other, value))),
                        List.of()));
            case 4, 5 -> etcd(command().setPut(etcdPut(key, value)));
            case 6 -> etcd(command().setDeleteRange(etcdDelete(key, key + "\uffff")));
            default ->
                etcd(command()
                        .setTxn(TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder().setRequestPut(etcdPut(key, value)))
                                .addSuccess(RequestOp.newBuilder().setRequestPut(etcdPut(key + "'", value)))));
        }
        if (random.nextInt(20) == 0) {
            etcd(command().setCompaction(CompactionRequest.newBuilder().setRevision(etcdRevision())));
            etcd(command().setCleaning(dev.ashlar.etcd.proto.Cleaning.getDefaultInstance()));
        }
    }

    private static ChangeQuery from(long revision) {
        return new ChangeQuery(revision, 0, false, (int) BYTES, false);
    }
}
