package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.Limits;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.Compare;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.PutResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.mvcc.Applied;
import dev.ashlar.mvcc.ChangeQuery;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.NarrowRange;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.kv.command.TxnCompare;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.command.TxnResult;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.scan.ScanRequest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Random commands of both APIs on the same keys, beside a {@link TwoApisModel}. Every response, every read and both watch
 * streams must agree with it: on a new key table, and while a shard of data format 3 is migrated.
 */
class TwoApisModelTest {
    private static final int COMMANDS = 500;

    /** Few keys, so that commands meet. The last ones are not UTF-8, so only etcd's API can name them. */
    private static final List<String> NAMES = List.of("a", "a/1", "a/2", "b", "b/1", "z", "a/\u00ff", "\u00fe");

    private static final int TEXT_NAMES = 6;

    /** Keys between the others, so that a migration takes several steps. */
    private static final int FILLERS = 1_200;

    private final TwoApisModel model = new TwoApisModel();
    private Random random;
    private KvFixture kv;
    private long compacted;
    private long watchedEtag;
    private long watchedRevision = 1;

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aKeyTableAgreesWithTheModel(long seed) throws IOException {
        random = new Random(seed);
        kv = new KvFixture();

        for (int i = 0; i < COMMANDS; i++) {
            command();
        }

        assertThat(compacted).isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aMirroredShardAgreesWithTheModelWhileItIsMigrated(long seed) throws IOException {
        random = new Random(seed);
        kv = new KvFixture(KvFixture.Rules.FORMAT_3);
        kv.join();
        for (int i = 0; i < FILLERS; i++) {
            kv.one(KvFixture.put("a0" + i, "filler"));
            model.put("a0" + i, "filler", ContentTypes.DEFAULT, 0, 0);
            model.endCommand();
            model.past.clear();
        }
        watchedEtag = model.etag();
        for (int i = 0; i < 20; i++) {
            kvPut();
            model.endCommand();
        }

        int steps = 0;
        for (; !kv.shard.reader().keyTable().isComplete(); steps++) {
            kv.etcd(KvFixture.migration(true));
            for (int i = 0; i < 12; i++) {
                command();
            }
        }

        assertThat(steps).isGreaterThan(2);
    }

    private void command() throws IOException {
        kv.nowMs += random.nextInt(300);
        switch (random.nextInt(16)) {
            case 0 -> kvDelete();
            case 1 -> kvTxn();
            case 2 -> kvDeleteRange();
            case 3 -> expire();
            case 4, 5, 6, 7 -> etcdPut();
            case 8 -> etcdTxn();
            case 9 -> grant();
            case 10 -> revoke();
            case 11 -> compact();
            case 12 -> kv.etcd(etcd().setCleaning(Cleaning.getDefaultInstance()));
            default -> kvPut();
        }
        model.endCommand();
        if (random.nextInt(100) == 0) {
            kv.reopen();
        }
        checkReads();
        // Watchers lag, so that cleanings pass them.
        if (random.nextInt(4) == 0) {
            checkKvWatch();
            checkEtcdWatch();
        }
    }

    // ---- Commands of /v1/kv

    private String textName() {
        return NAMES.get(random.nextInt(TEXT_NAMES));
    }

    /** Values on both sides of the size up to which the key's row has a copy. */
    private String value() {
        return "v".repeat(random.nextInt(3) == 0 ? 1_020 + random.nextInt(8) : random.nextInt(9)) + random.nextInt(99);
    }

    private Precondition precondition(String name) {
        return switch (random.nextInt(6)) {
            case 0 -> Precondition.ABSENT;
            case 1 -> Precondition.EXISTS;
            case 2 -> new Precondition.AtRevision(Math.max(1, model.etagOf(name) - random.nextInt(2)));
            default -> Precondition.NONE;
        };
    }

    private KvCommand.Put put(String name, Precondition precondition) {
        String type = random.nextBoolean() ? ContentTypes.DEFAULT : "text/" + random.nextInt(9);
        long ttlMs = random.nextInt(3) == 0 ? 1_000 + random.nextInt(3_000) : 0;
        return new KvCommand.Put(name, value().getBytes(ISO_8859_1), type, precondition, ttlMs);
    }

    private KvResult.Written written(KvCommand.Put put) {
        boolean created = !model.keys.containsKey(put.key());
        long expiresAtMs = put.ttlMs() == 0 ? 0 : kv.nowMs + put.ttlMs();
        model.put(put.key(), new String(put.value(), ISO_8859_1), put.contentType(), expiresAtMs, 0);
        return new KvResult.Written(model.etag(), created);
    }

    private void kvPut() throws IOException {
        String name = textName();
        KvCommand.Put put = put(name, precondition(name));
        long etag = model.etagOf(name);
        assertThat(kv.one(put))
                .isEqualTo(
                        Precondition.holds(put.precondition(), etag)
                                ? written(put)
                                : new KvResult.PreconditionFailed(etag, etag != 0));
    }

    private void kvDelete() throws IOException {
        String name = textName();
        Precondition precondition = precondition(name);
        long etag = model.etagOf(name);
        KvResult expected = new KvResult.PreconditionFailed(etag, etag != 0);
        if (Precondition.holds(precondition, etag)) {
            model.delete(name);
            expected = etag == 0 ? new KvResult.NotFound() : new KvResult.Deleted(model.etag());
        }
        assertThat(kv.one(new KvCommand.Delete(name, precondition))).isEqualTo(expected);
    }

    /** Its steps may write one key several times. */
    private void kvTxn() throws IOException {
        String compared = textName();
        TxnCompare compare = new TxnCompare.Revision(compared, precondition(compared));
        boolean holds = Precondition.holds(((TxnCompare.Revision) compare).expected(), model.etagOf(compared));
        List<TxnOp> steps = new ArrayList<>();
        List<TxnResult> results = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String name = textName();
            if (random.nextInt(3) == 0) {
                boolean exists = model.keys.containsKey(name);
                model.delete(name);
                steps.add(new TxnOp.Delete(name));
                results.add(new TxnResult.Deleted(exists ? model.etag() : 0));
            } else {
                KvCommand.Put put = put(name, Precondition.NONE);
                KvResult.Written written = written(put);
                steps.add(new TxnOp.Put(put));
                results.add(new TxnResult.Written(written.revision(), written.created()));
            }
        }
        KvCommand txn = new KvCommand.Txn(List.of(compare), holds ? steps : List.of(), holds ? List.of() : steps);
        assertThat(kv.one(txn)).isEqualTo(new KvResult.TxnDone(holds, model.etag(), results));
    }

    /** In both forms that a leader proposes. */
    private void kvDeleteRange() throws IOException {
        KvCommand.DeleteRange range = new KvCommand.DeleteRange(random.nextBoolean() ? "a/" : "b", "", 0);
        List<String> names = model.keys.keySet().stream()
                .filter(name -> name.startsWith(range.prefix()))
                .toList();
        names.forEach(model::delete);
        RangeKeys found = kv.shard.reader().rangeKeys(range);
        KvResult result =
                kv.one(random.nextBoolean() ? NarrowRange.of(range, found) : new KvCommand.DeleteKeys(found.keys()));
        assertThat(((KvResult.RangeDeleted) result).deleted()).isEqualTo(names.size());
    }

    private void expire() throws IOException {
        List<String> due = model.keys.keySet().stream()
                .filter(name -> model.keys.get(name).expiresAtMs() != 0)
                .filter(name -> model.keys.get(name).expiresAtMs() <= kv.nowMs)
                .toList();
        List<KvCommand> proposed = kv.shard.reader().dueExpiries(kv.nowMs, 100);
        assertThat(proposed)
                .containsExactlyInAnyOrderElementsOf(due.stream()
                        .map(name -> new KvCommand.Expire(name, model.etagOf(name)))
                        .toList());
        if (!proposed.isEmpty()) {
            model.delete(((KvCommand.Expire) proposed.getFirst()).key());
            assertThat(kv.one(proposed.getFirst())).isEqualTo(new KvResult.Deleted(model.etag()));
        }
    }

    // ---- Commands of etcd's API

    private static KeyspaceCommand.Builder etcd() {
        return KeyspaceCommand.newBuilder().setKeyspace(Keyspaces.DEFAULT);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, ISO_8859_1);
    }

    private String anyName() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    private void etcdPut() throws IOException {
        String name = anyName();
        TwoApisModel.Key old = model.keys.get(name);
        boolean keepsValue = random.nextInt(4) == 0;
        boolean keepsLease = random.nextInt(4) == 0;
        long lease = keepsLease ? 0 : random.nextInt(3);
        String value = keepsValue ? "" : value();
        KeyspaceCommand.Builder put = etcd().setPut(PutRequest.newBuilder()
                .setKey(bytes(name))
                .setValue(bytes(value))
                .setLease(lease)
                .setIgnoreValue(keepsValue)
                .setIgnoreLease(keepsLease)
                .setPrevKv(true));
        if (old == null && (keepsValue || keepsLease)) {
            assertThat(kv.refusal(put)).isEqualTo(EtcdError.KEY_NOT_FOUND.text());
        } else if (lease != 0 && !model.leases.containsKey(lease)) {
            assertThat(kv.refusal(put)).isEqualTo(EtcdError.LEASE_NOT_FOUND.text());
        } else {
            model.put(
                    name,
                    keepsValue ? old.value() : value,
                    keepsValue ? old.type() : ContentTypes.DEFAULT,
                    keepsLease ? old.expiresAtMs() : 0,
                    keepsLease ? old.lease() : lease);
            Applied applied = kv.etcd(put);
            PutResponse response = (PutResponse) applied.answer();
            assertThat(applied.revision()).isEqualTo(model.revision + 1);
            assertThat(response.hasPrevKv() ? text(response.getPrevKv()) : "")
                    .isEqualTo(old == null ? "" : TwoApisModel.keyValue(name, old));
        }
    }

    /** Deletes a range and puts a key if a compare holds. It is refused as a whole if the key's lease is unknown. */
    private void etcdTxn() throws IOException {
        String compared = anyName();
        long mod = model.keys.containsKey(compared) ? model.keys.get(compared).mod() : 0;
        boolean holds = random.nextInt(4) > 0;
        long lease = random.nextInt(3);
        String value = value();
        KeyspaceCommand.Builder txn = etcd().setTxn(TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(bytes(compared))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(holds ? mod : mod + 1))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(bytes("b"))
                                .setRangeEnd(bytes("\u00ff"))))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(bytes("a"))
                                .setValue(bytes(value))
                                .setLease(lease))));
        if (holds && lease != 0 && !model.leases.containsKey(lease)) {
            assertThat(kv.refusal(txn)).isEqualTo(EtcdError.LEASE_NOT_FOUND.text());
            return;
        }
        if (holds) {
            List.copyOf(model.keys.tailMap("b").keySet()).forEach(model::delete);
            model.put("a", value, ContentTypes.DEFAULT, 0, lease);
        }
        assertThat(((TxnResponse) kv.etcd(txn).answer()).getSucceeded()).isEqualTo(holds);
    }

    private void grant() throws IOException {
        long lease = 1 + random.nextInt(2);
        String refusal = kv.refusal(
                etcd().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(60)));
        assertThat(refusal).isEqualTo(model.leases.containsKey(lease) ? EtcdError.LEASE_EXISTS.text() : "");
        model.leases.putIfAbsent(lease, kv.nowMs + 60_000);
    }

    private void revoke() throws IOException {
        long lease = 1 + random.nextInt(2);
        String refusal =
                kv.refusal(etcd().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease)));
        assertThat(refusal).isEqualTo(model.leases.remove(lease) == null ? EtcdError.LEASE_NOT_FOUND.text() : "");
        List.copyOf(model.keys.keySet()).stream()
                .filter(name -> model.keys.get(name).lease() == lease)
                .forEach(model::delete);
    }

    /** Up to what the watcher of etcd's API has seen. That of {@code /v1/kv} must not notice. */
    private void compact() throws IOException {
        checkEtcdWatch();
        if (model.revision > Math.max(1, compacted)) {
            compacted = model.revision;
            kv.etcd(etcd().setCompaction(CompactionRequest.newBuilder().setRevision(compacted)));
            kv.etcd(etcd().setCleaning(Cleaning.getDefaultInstance()));
        }
    }

    // ---- Reads

    private static String text(KeyValue kv) {
        return TwoApisModel.keyValue(
                kv.getKey().toString(ISO_8859_1),
                kv.getValue().toString(ISO_8859_1),
                kv.getModRevision(),
                kv.getCreateRevision(),
                kv.getVersion(),
                kv.getLease());
    }

    private static String text(Item item) {
        return TwoApisModel.item(
                item.key(),
                new String(item.value(), ISO_8859_1),
                item.contentType(),
                item.revision(),
                item.createRevision(),
                item.expiresAtMs());
    }

    private void checkReads() throws IOException {
        assertThat(kv.shard.reader().revision()).isEqualTo(model.etag());
        assertThat(kv.etcdRevision()).isEqualTo(model.revision);
        String name = textName();
        assertThat(kv.shard.reader().get(name).map(TwoApisModelTest::text).orElse("absent"))
                .isEqualTo(model.item(name));

        boolean reverse = random.nextBoolean();
        ScanRequest all = new ScanRequest("", "", "", Limits.SCAN_LIMIT_MAX, reverse, false, Optional.empty());
        assertThat(kv.shard.reader().scan(all, 1 << 20).items().stream()
                        .map(TwoApisModelTest::text)
                        .toList())
                .isEqualTo(reverse ? model.items().reversed() : model.items());

        assertThat(range(0)).isEqualTo(model.keyValues());
        try (KvView view = kv.shard.reader().view()) {
            assertThat(view.countKeys(Keyspaces.DEFAULT))
                    .isEqualTo(model.keyValues().size());
            if (kv.shard.reader().keyTable().isComplete()) {
                assertThat(view.countKeys()).isEqualTo(model.keyValues().size());
            }
        }
        long old = model.revision - random.nextInt(8);
        if (old >= compacted && model.past.containsKey(old)) {
            assertThat(range(old)).isEqualTo(model.past.get(old));
        }
    }

    private List<String> range(long revision) throws IOException {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(bytes("\0"))
                .setRangeEnd(bytes("\0"))
                .setRevision(revision)
                .build();
        Applied applied = kv.shard.reader().readKeyspace(Keyspaces.DEFAULT, keyspace -> keyspace.range(all));
        return ((RangeResponse) applied.answer())
                .getKvsList().stream().map(TwoApisModelTest::text).toList();
    }

    private void checkKvWatch() throws IOException {
        // The fixture's history is short.
        watchedEtag = Math.max(watchedEtag, kv.shard.reader().historyFirst() - 1);
        List<String> events = kv.shard.reader().history(watchedEtag, Integer.MAX_VALUE).after(watchedEtag).stream()
                .map(event -> event.kind() + " "
                        + event.item().map(TwoApisModelTest::text).orElse(event.key()))
                .toList();
        assertThat(events).isEqualTo(model.kvEvents.subList((int) watchedEtag, model.kvEvents.size()));
        watchedEtag = model.etag();
    }

    private void checkEtcdWatch() throws IOException {
        ChangeQuery query = new ChangeQuery(watchedRevision + 1, 0, true, Integer.MAX_VALUE, false);
        List<String> events =
                kv.shard.reader().readKeyspace(Keyspaces.DEFAULT, keyspace -> keyspace.changes(query)).events().stream()
                        .map(event -> event.getType() + " " + text(event.getKv())
                                + (event.hasPrevKv() ? " after " + text(event.getPrevKv()) : ""))
                        .toList();
        assertThat(events)
                .isEqualTo(model.etcdEvents.tailMap(watchedRevision + 1).values().stream()
                        .flatMap(List::stream)
                        .toList());
        watchedRevision = model.revision;
    }
}
