package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyExpiry;
import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.Keyspace;
import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Versions;
import dev.ashlar.raft.Command;
import dev.ashlar.store.keyspace.KeyspaceReader;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.row.Item;

import static dev.ashlar.store.kv.KvFixture.START_MS;
import static dev.ashlar.store.kv.KvFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Keys with a ttl behave alike in the key table and in another keyspace. */
@ParameterizedClass
@ValueSource(strings = {"default", "team"})
class TtlTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @AutoClose
    private final KvFixture kv = new KvFixture();

    @Parameter
    String name;

    private KeyspaceRef keyspace;

    TtlTest() throws IOException {}

    @BeforeEach
    void create() throws IOException {
        setQuota(0);
        keyspace = name.equals("default") ? KeyspaceRef.KEY_TABLE : new KeyspaceRef(1, false);
    }

    @Test
    void aKeyOfAPutOrATransactionEndsWithItsTtlAndNoEarlier() throws IOException {
        apply(put("key", "v", Precondition.NONE, 5_000));
        TxnOp step = new TxnOp.Put((KvCommand.Put) put("other", "v", Precondition.NONE, 6_000));
        apply(new KvCommand.Txn(List.of(), List.of(step), List.of()));
        assertThat(get("key").orElseThrow().expiresAtMs()).isEqualTo(START_MS + 5_000);

        expireAfter(4_999);
        assertThat(get("key")).isPresent();
        expireAfter(5_000);
        assertThat(get("key")).isEmpty();
        assertThat(get("other")).isPresent();
        expireAfter(6_000);
        assertThat(get("other")).isEmpty();
        assertThat(proposals(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void aRenewalMovesTheExpiryInBothDirectionsAndChangesNothingElse() throws IOException {
        KvResult.Written written = (KvResult.Written) apply(put("key", "v", Precondition.NONE, 5_000));
        KeyVersion before = row();
        long revision = read(Keyspace::revision);
        long bytes = read(Keyspace::bytes);
        kv.nowMs += 1_000;

        for (long ttlMs : new long[] {60_000, 2_000}) {
            KvResult renewed =
                    apply(new KvCommand.Renew("key", new Precondition.AtRevision(written.revision()), ttlMs));

            assertThat(renewed).isEqualTo(new KvResult.Written(written.revision(), false));
            assertThat(row())
                    .isEqualTo(
                            before.toBuilder().setExpiresAtMs(kv.nowMs + ttlMs).build());
            assertThat(proposals(kv.nowMs + ttlMs - 1)).isEmpty();
            assertThat(proposals(kv.nowMs + ttlMs)).hasSize(1);
            assertThat(proposals(Long.MAX_VALUE)).hasSize(1);
        }
        assertThat(before.hasValue()).isTrue();
        assertThat(read(Keyspace::revision)).isEqualTo(revision);
        assertThat(read(Keyspace::bytes)).isEqualTo(bytes);
    }

    @Test
    void aRenewalNeitherCreatesAKeyNorGivesItATtl() throws IOException {
        long revision = ((KvResult.Written) apply(put("key", "v"))).revision();

        for (String key : List.of("key", "missing")) {
            assertThat(apply(new KvCommand.Renew(key, Precondition.NONE, 5_000)))
                    .isInstanceOfSatisfying(KvResult.Rejected.class, refused -> assertThat(refused.code())
                            .isEqualTo(ErrorCode.REVISION_MISMATCH));
        }
        assertThat(apply(new KvCommand.Renew("key", new Precondition.AtRevision(revision + 1), 5_000)))
                .isEqualTo(new KvResult.PreconditionFailed(revision, true));
        assertThat(get("missing")).isEmpty();
        assertThat(proposals(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void anExpiryThatARenewalOrAPutHasOvertakenDoesNothing() throws IOException {
        for (KvCommand overtaking : List.of(new KvCommand.Renew("key", Precondition.NONE, 9_000), put("key", "kept"))) {
            apply(put("key", "v", Precondition.NONE, 1_000));
            kv.nowMs += 2_000;
            List<Proposal> late = proposals(kv.nowMs);

            apply(overtaking);
            late.getFirst().apply();

            assertThat(get("key")).isPresent();
        }
    }

    @Test
    void aFullQuotaStopsNeitherRenewalsNorExpiries() throws IOException {
        apply(put("key", "v", Precondition.NONE, 5_000));
        setQuota(1);
        assertThat(((KvResult.Rejected) apply(put("key", "v", Precondition.NONE, 5_000))).code())
                .isEqualTo(ErrorCode.KEYSPACE_FULL);

        assertThat(apply(new KvCommand.Renew("key", Precondition.NONE, 9_000))).isInstanceOf(KvResult.Written.class);

        expireAfter(8_999);
        assertThat(get("key")).isPresent();
        expireAfter(9_000);
        assertThat(get("key")).isEmpty();
    }

    @Test
    void aRenewalPassesTheRevocationOfALargeLease() throws IOException {
        apply(put("key", "v", Precondition.NONE, 5_000));
        beginLargeRevocation();

        assertThat(apply(new KvCommand.Renew("key", Precondition.NONE, 9_000))).isInstanceOf(KvResult.Written.class);

        assertThat(read(Keyspace::isRevoking)).isTrue();
        assertThat(row().getExpiresAtMs()).isEqualTo(START_MS + 9_000);
    }

    /** The renewal of a lock reads its key first. */
    @Test
    void aKeyOfAnotherLeaseCanBeReadDuringALargeRevocation() throws IOException {
        kv.etcd(etcd().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(2).setTTL(60)));
        kv.etcd(etcd().setPut(PutRequest.newBuilder().setKey(KEY).setLease(2)));
        beginLargeRevocation();

        assertThat(range("key").getKvs(0).getLease()).isEqualTo(2);
        for (String revoked : List.of("leased0", "leased9999")) {
            assertThatThrownBy(() -> range(revoked)).hasMessage(EtcdError.REVOKING.text());
        }
    }

    private RangeResponse range(String key) throws IOException {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        return (RangeResponse)
                kv.shard.reader().readKey(keyspace.tenant(), request).answer();
    }

    private void beginLargeRevocation() throws IOException {
        kv.etcd(etcd().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(60)));
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int i = 0; i <= 10_000; i++) {
            puts.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(ByteString.copyFromUtf8("leased" + i))
                    .setLease(1);
        }
        kv.etcd(etcd().setTxn(puts));
        kv.etcd(etcd().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(1)));
    }

    @Test
    void aPutOfEtcdsApiEndsTheTtlUnlessItIgnoresTheLease() throws IOException {
        apply(put("key", "v", Precondition.NONE, 5_000));

        kv.etcd(etcd().setPut(PutRequest.newBuilder().setKey(KEY).setIgnoreLease(true)));
        assertThat(proposals(START_MS + 5_000)).hasSize(1);

        kv.etcd(etcd().setPut(PutRequest.newBuilder().setKey(KEY)));
        assertThat(proposals(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void onlyCommandsOfFormat5RecordTheirTimeAndMarkTheShard() throws IOException {
        KeyspaceCommand.Builder put = etcd().setPut(PutRequest.newBuilder().setKey(KEY));
        apply(put("key", "v"), 4);
        assertThat(row().getAtMs()).isZero();
        assertThat(kv.shard.reader().keyTable().dataFormat()).isEqualTo(4);

        apply(put("key", "v"), 5);
        assertThat(row().getAtMs()).isEqualTo(START_MS);
        kv.nowMs++;
        kv.etcd(put.setFormat(0));
        assertThat(row().getAtMs()).isZero();
        kv.etcd(put.setFormat(5));
        assertThat(row().getAtMs()).isEqualTo(START_MS + 1);

        kv.reopen();
        assertThat(kv.shard.reader().keyTable().dataFormat()).isEqualTo(5);
    }

    @Test
    void theNewCommandsNameFormat5AndAreUnknownBelowIt() {
        List<KvCommand> commands = new ArrayList<>(List.of(new KvCommand.Renew("key", Precondition.EXISTS, 5_000)));
        if (!keyspace.isKeyTable()) {
            commands.add(put("key", "v", Precondition.NONE, 5_000));
        }
        for (KvCommand command : commands) {
            KvEnvelope envelope = KvEnvelope.of(command, 1, Optional.empty()).in(keyspace);
            byte[] bytes = KvCommandCodec.encode(envelope);

            assertThat(envelope.format()).isEqualTo(5);
            assertThat(bytes).hasSize(KvCommandCodec.expectedBytes(envelope));
            assertThat(KvCommandCodec.decode(bytes).map(KvCommandCodec::encode)).contains(bytes);
            bytes[0] = 4;
            assertThat(KvCommandCodec.decode(bytes)).isEmpty();
        }
    }

    private interface Proposal {
        void apply() throws IOException;
    }

    /** The expiries that a leader would propose at a time. */
    private List<Proposal> proposals(long atMs) throws IOException {
        List<Proposal> proposals = new ArrayList<>();
        List<KeyExpiry> indexed = read(view -> view.expiringKeys(0, atMs, 9));
        List<KvCommand> ofShard = kv.shard.reader().dueExpiries(atMs, 9);
        assertThat(keyspace.isKeyTable() ? indexed : ofShard).isEmpty();
        indexed.forEach(due -> proposals.add(() -> kv.etcd(etcd().setKeyExpiry(due))));
        ofShard.forEach(due -> proposals.add(() -> apply(due)));
        return proposals;
    }

    /** Applies the expiries of all keys, also those that are not due. */
    private void expireAfter(long elapsedMs) throws IOException {
        kv.nowMs = START_MS + elapsedMs;
        for (Proposal proposal : proposals(Long.MAX_VALUE)) {
            proposal.apply();
        }
    }

    private void setQuota(long bytes) throws IOException {
        kv.etcd(KeyspaceCommand.newBuilder()
                .setCreation(KeyspaceCreation.newBuilder().setName(name).setQuotaBytes(bytes)));
    }

    private KeyspaceCommand.Builder etcd() {
        return KeyspaceCommand.newBuilder().setKeyspace(keyspace.tenant()).setFormat(5);
    }

    private Optional<Item> get(String key) throws IOException {
        return kv.shard.reader().keys(keyspace).get(key);
    }

    private <T> T read(KeyspaceReader.Read<T> read) throws IOException {
        return kv.shard.reader().readKeyspace(keyspace.tenant(), read);
    }

    /** The whole row of the key. A scan returns the copy of the value too. */
    private KeyVersion row() throws IOException {
        byte[] key = new RowKeys(keyspace.tenant()).newest(KEY);
        List<byte[]> found = new ArrayList<>();
        return read(view -> {
            view.rows().scan(key, RowKeys.after(key), (_, row) -> found.add(row));
            return Versions.version(found.getFirst());
        });
    }

    private KvResult apply(KvCommand command) throws IOException {
        return apply(command, 5);
    }

    private KvResult apply(KvCommand command, int format) throws IOException {
        List<KvResult> results = new ArrayList<>();
        KvEnvelope envelope = KvEnvelope.of(command, format, kv.nowMs, Optional.empty(), Optional.empty());
        kv.run(new KvSubmission(envelope.in(keyspace), new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(result);
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError(failure);
            }
        }));
        return results.getFirst();
    }
}
