package dev.ashlar.store.kv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.AuthChange;
import dev.ashlar.etcd.proto.AuthEnableRequest;
import dev.ashlar.etcd.proto.AuthUserAddRequest;
import dev.ashlar.etcd.proto.AuthUserGrantRoleRequest;
import dev.ashlar.etcd.proto.Cleaning;
import dev.ashlar.etcd.proto.KeyValue;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.Restoration;
import dev.ashlar.etcd.proto.SavedRow;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.RangeKeys;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.command.TxnResult;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.KeyTableStatus;
import dev.ashlar.store.kv.scan.ScanRequest;

import static dev.ashlar.store.kv.KvFixture.delete;
import static dev.ashlar.store.kv.KvFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Commands and reads of the HTTP API in a keyspace that is not the key table. */
class KeyspaceStoreTest {
    private static final ScanRequest ALL = new ScanRequest("", "", "", 9, false, false, Optional.empty());

    private KvFixture kv;
    private KeyspaceRef team;

    @BeforeEach
    void open() throws IOException {
        kv = new KvFixture();
        team = create("team", 0);
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    private KeyspaceRef create(String name, long quotaBytes) throws IOException {
        KeyspaceCreation.Builder creation =
                KeyspaceCreation.newBuilder().setName(name).setQuotaBytes(quotaBytes);
        KeyspaceEntry entry = (KeyspaceEntry)
                kv.etcd(KeyspaceCommand.newBuilder().setCreation(creation)).answer();
        return new KeyspaceRef(entry.getNumber(), false);
    }

    private static KeyspaceCommand.Builder etcd(KeyspaceRef keyspace) {
        return KeyspaceCommand.newBuilder().setKeyspace(keyspace.number());
    }

    private KvResult apply(KeyspaceRef keyspace, KvCommand command) throws IOException {
        return apply(keyspace, command, Optional.empty());
    }

    private KvResult apply(KeyspaceRef keyspace, KvCommand command, Optional<String> idempotencyKey)
            throws IOException {
        List<KvResult> results = new ArrayList<>();
        KvSubmission plain = kv.submission(command, idempotencyKey, results);
        kv.run(List.of(new KvSubmission(plain.envelope().in(keyspace), new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(result);
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError(failure);
            }
        })));
        return results.getFirst();
    }

    private List<String> keys(KeyspaceRef keyspace) throws IOException {
        return kv.shard.reader().keys(keyspace).scan(ALL, 8 << 20).items().stream()
                .map(Item::key)
                .toList();
    }

    private static ErrorCode code(KvResult result) {
        return ((KvResult.Rejected) result).code();
    }

    private void assertReadsAreRefused(KeyspaceRef keyspace, ErrorCode code) {
        KeyReader reader = kv.shard.reader().keys(keyspace);
        KvCommand.Txn read = new KvCommand.Txn(List.of(), List.of(new TxnOp.Get("a")), List.of());
        List<ThrowingCallable> reads = List.of(
                () -> reader.get("a"),
                () -> reader.scan(ALL, 1 << 20),
                () -> reader.read(read),
                () -> reader.rangeKeys(new KvCommand.DeleteRange("", "", 0)));
        assertThat(reads).allSatisfy(each -> assertThatThrownBy(each)
                .isInstanceOfSatisfying(ApiException.class, refused -> assertThat(refused.code())
                        .isEqualTo(code)));
    }

    @Test
    void deletedKeyspacesLeaveNoRowsInTheCache() throws IOException {
        apply(team, put("kept", "v"));
        long before = kv.cache.bytes();

        for (int i = 0; i < 100; i++) {
            KeyspaceRef brief = create("brief", 0);
            apply(brief, put("a", "v"));
            kv.etcd(etcd(brief).setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("b"))));
            kv.etcd(etcd(brief).setDeletion(KeyspaceDeletion.newBuilder().setName("brief")));
            kv.etcd(etcd(brief).setCleaning(Cleaning.getDefaultInstance()));
        }

        assertThat(kv.cache.bytes()).isPositive().isEqualTo(before);
    }

    @Test
    void bothApisChangeTheSameKeyAndItsETagIsTheModRevision() throws IOException {
        kv.etcd(etcd(team).setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"))));

        assertThat(apply(team, put("a", "late", Precondition.ABSENT, 0)))
                .isEqualTo(new KvResult.PreconditionFailed(2, true));
        assertThat(apply(team, put("a", "new", new Precondition.AtRevision(2), 0)))
                .isEqualTo(new KvResult.Written(3, false));

        KeyValue stored = kv.shard
                .reader()
                .readKeyspace(team.number(), view -> view.keysAfter(ByteString.EMPTY))
                .getFirst();
        assertThat(List.of(stored.getCreateRevision(), stored.getModRevision(), stored.getVersion()))
                .containsExactly(2L, 3L, 2L);
        assertThat(stored.getValue().toStringUtf8()).isEqualTo("new");
        assertThat(kv.shard.reader().keys(team).get("a").orElseThrow().revision())
                .isEqualTo(3);
        assertThat(kv.shard.reader().keys(team).revision()).isEqualTo(3);
    }

    @Test
    void nothingReachesTheKeyTableOrAnotherKeyspace() throws IOException {
        KeyspaceRef other = create("other", 0);
        kv.one(put("a", "of the key table"));
        apply(other, put("a", "of the other"));

        apply(team, put("a", "1"));
        apply(team, put("b", "2"));
        assertThat(apply(team, delete("a"))).isEqualTo(new KvResult.Deleted(4));
        assertThat(apply(team, new KvCommand.DeleteRange("", "", 0))).isEqualTo(new KvResult.RangeDeleted(1, 4, ""));

        assertThat(keys(team)).isEmpty();
        assertThat(keys(other)).containsExactly("a");
        assertThat(kv.value("a")).isEqualTo("of the key table");
        assertThat(kv.shard.reader().history(0, 1 << 20).after(0)).hasSize(1);
    }

    @Test
    void aTransactionIsOneRevisionAndReadsItsOwnWrites() throws IOException {
        List<TxnOp> steps = List.of(
                new TxnOp.Put((KvCommand.Put) put("a", "1")),
                new TxnOp.Put((KvCommand.Put) put("b", "2")),
                new TxnOp.Get("a"));

        KvResult.TxnDone done = (KvResult.TxnDone) apply(team, new KvCommand.Txn(List.of(), steps, List.of()));

        assertThat(done.revision()).isEqualTo(2);
        assertThat(done.results()).startsWith(new TxnResult.Written(2, true), new TxnResult.Written(2, true));
        assertThat(((TxnResult.Got) done.results().getLast())
                        .item()
                        .orElseThrow()
                        .value())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("1");
    }

    @Test
    void aRangeDeletionSparesAKeyThatWasWrittenAfterTheSearch() throws IOException {
        apply(team, put("a", "1"));
        apply(team, put("b", "1"));
        RangeKeys found = kv.shard.reader().keys(team).rangeKeys(new KvCommand.DeleteRange("", "", 0));
        apply(team, put("b", "2"));

        kv.run(List.of(KvSubmission.ofKeys(found, KeyTableStatus.FORMAT, kv.nowMs, team, KvCallback.NOBODY)));

        assertThat(keys(team)).containsExactly("b");
    }

    @Test
    void theLargestValueIsListed() throws IOException {
        apply(team, put("large", "x".repeat(Limits.VALUE_BYTES_MAX)));

        assertThat(keys(team)).containsExactly("large");
    }

    @Test
    void eachKeyspaceHasItsOwnIdempotencyKeysAndTheyExpire() throws IOException {
        KeyspaceRef other = create("other", 0);
        Optional<String> once = Optional.of("once");
        kv.idempotent("once", put("a", "1"));

        assertThat(apply(team, put("a", "1"), once)).isEqualTo(new KvResult.Written(2, true));
        assertThat(apply(team, put("a", "1"), once)).isEqualTo(new KvResult.Written(2, true));
        assertThat(apply(other, put("b", "2"), once)).isEqualTo(new KvResult.Written(2, true));

        long rows = kv.shard.checksum().entries();
        kv.nowMs += 61_000;
        apply(team, delete("none"));
        assertThat(kv.shard.checksum().entries()).isEqualTo(rows - 6);
    }

    @Test
    void theQuotaRefusesPutsButNotDeletions() throws IOException {
        KeyspaceRef small = create("small", 1_000);
        apply(small, put("a", "x".repeat(600)));

        assertThat(code(apply(small, put("b", "x".repeat(600))))).isEqualTo(ErrorCode.KEYSPACE_FULL);
        assertThat(apply(small, delete("a"))).isInstanceOf(KvResult.Deleted.class);
    }

    @Test
    void loginsShutOutEveryRequestWithoutAToken() throws IOException {
        for (AuthChange.Builder change : List.of(
                AuthChange.newBuilder()
                        .setUserAdd(AuthUserAddRequest.newBuilder().setName("root")),
                AuthChange.newBuilder()
                        .setUserGrantRole(AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")),
                AuthChange.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()))) {
            kv.etcd(etcd(team).setAuthChange(change));
        }
        KeyspaceRef withToken = new KeyspaceRef(team.number(), true);

        assertThat(code(apply(team, put("a", "1")))).isEqualTo(ErrorCode.FORBIDDEN);
        assertReadsAreRefused(team, ErrorCode.FORBIDDEN);
        assertThat(apply(withToken, put("a", "1"))).isEqualTo(new KvResult.Written(2, true));
        assertThat(keys(withToken)).containsExactly("a");
    }

    @Test
    void aRestoreClosesTheKeyspaceAndBringsContentTypesBack() throws IOException {
        apply(team, new KvCommand.Put("a", new byte[1], "text/x-own", Precondition.NONE, 0));
        List<SavedRow> keys = kv.saved(team.number(), Optional.empty());
        List<SavedRow> end = kv.saved(team.number(), Optional.of(keys.getLast()));
        KeyspaceRef copy = create("copy", 0);
        Optional<String> once = Optional.of("once");

        kv.etcd(etcd(copy)
                .setRestoration(Restoration.newBuilder().setBackup("b").addAllRows(keys)));
        assertThat(code(apply(copy, put("b", "1"), once))).isEqualTo(ErrorCode.RESTORING);
        assertReadsAreRefused(copy, ErrorCode.RESTORING);

        kv.etcd(etcd(copy)
                .setRestoration(Restoration.newBuilder().setBackup("b").addAllRows(end)));
        assertThat(kv.shard.reader().keys(copy).get("a").orElseThrow().contentType())
                .isEqualTo("text/x-own");
        assertThat(apply(copy, put("b", "1"), once))
                .as("the refusal was not stored")
                .isInstanceOf(KvResult.Written.class);
    }

    @Test
    void aDeletedKeyspaceRefusesEverythingAlsoWhenItsNameIsUsedAgain() throws IOException {
        kv.etcd(KeyspaceCommand.newBuilder()
                .setDeletion(KeyspaceDeletion.newBuilder().setName("team")));
        KeyspaceRef again = create("team", 0);

        assertThat(code(apply(team, put("a", "1")))).isEqualTo(ErrorCode.CONFLICT);
        assertReadsAreRefused(team, ErrorCode.CONFLICT);
        assertThat(keys(again)).isEmpty();
        assertThat(keys(KeyspaceRef.KEY_TABLE)).isEmpty();
    }

    @Test
    void aShardOfAnOlderFormatRefusesTheCommand() throws IOException {
        kv.close();
        kv = new KvFixture(KvFixture.Rules.FORMAT_3);

        assertThat(code(apply(create("team", 0), put("a", "1")))).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(kv.value("a")).isEqualTo("absent");
    }

    @Test
    void aLockHasNoCommand() {
        assertThatThrownBy(() -> team.check(new KvCommand.Lock("l", "me", 5_000)))
                .hasMessageContaining("no such command");
    }

    @Test
    void aFollowerDecodesAFenceWithItsLeaseButFormat4HasNone() {
        Optional<FencingToken> fence = Optional.of(new FencingToken("l", 7, -9));
        KvEnvelope envelope =
                KvEnvelope.of(delete("a"), 4, kv.nowMs, Optional.empty(), fence).in(team);
        byte[] bytes = KvCommandCodec.encode(envelope);

        assertThat(envelope.format()).isEqualTo(5);
        assertThat(bytes).hasSize(KvCommandCodec.expectedBytes(envelope));
        assertThat(KvCommandCodec.decode(bytes)).contains(envelope);
        bytes[0] = 4;
        assertThat(KvCommandCodec.decode(bytes)).isEmpty();
    }

    @Test
    void aFollowerDecodesTheKeyspaceButNoOlderFormatHasOne() throws IOException {
        KeyspaceRef withToken = new KeyspaceRef(team.number(), true);
        KvEnvelope envelope =
                KvEnvelope.of(put("a", "1"), kv.nowMs, Optional.of("once")).in(withToken);
        byte[] bytes = KvCommandCodec.encode(envelope);

        kv.shard.apply(new LogEntry(++kv.index, List.of(bytes), List.of()));
        kv.shard.endOfTurn();

        assertThat(keys(team)).containsExactly("a");
        assertThat(bytes).hasSize(KvCommandCodec.expectedBytes(envelope));
        assertThat(KvCommandCodec.decode(bytes).orElseThrow().keyspace()).isEqualTo(withToken);
        bytes[0] = KeyTableStatus.FORMAT - 1;
        assertThat(KvCommandCodec.decode(bytes)).isEmpty();
    }
}
