package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.RequestOp;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;

import static org.assertj.core.api.Assertions.assertThat;

/** Holders of locks, their expiry, and the writes that a fencing token permits. */
class LockTableTest {
    private static final long TTL_MS = 10_000;
    private final KvFixture kv = fixture();

    private static KvFixture fixture() {
        try {
            return new KvFixture();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    private KvResult lock(String owner) throws IOException {
        return kv.one(new KvCommand.Lock("l", owner, TTL_MS));
    }

    private KvResult write(long token) throws IOException {
        return write(token, KvEnvelope.FORMAT_MAX, Optional.empty());
    }

    private KvResult write(long token, int format, Optional<String> idempotencyKey) throws IOException {
        List<KvResult> results = new ArrayList<>();
        KvSubmission plain = kv.submission(KvFixture.put("k", "v"), Optional.empty(), results);
        kv.run(List.of(KvSubmission.of(
                plain.command(),
                format,
                kv.nowMs,
                idempotencyKey,
                Optional.of(new FencingToken("l", token)),
                KeyspaceRef.KEY_TABLE,
                new KvCallback() {
                    @Override
                    public void applied(KvResult result) {
                        results.add(result);
                    }

                    @Override
                    public void failed(dev.ashlar.raft.Command.Failure failure) {
                        throw new AssertionError(failure);
                    }
                })));
        return results.getFirst();
    }

    private static void assertFenced(KvResult result) {
        assertThat(result).isInstanceOfSatisfying(KvResult.Rejected.class, rejected -> assertThat(rejected.code())
                .isEqualTo(ErrorCode.FENCED));
    }

    @Test
    void fromFormat5OnEtcdCannotEnterTheQueueOfAHeldLock() throws IOException {
        for (long lease : List.of(10L, 11L)) {
            kv.etcd(KeyspaceCommand.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600)));
        }
        lock("a");
        KeyspaceCommand.Builder nested = KeyspaceCommand.newBuilder()
                .setFormat(5)
                .setTxn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestTxn(TxnRequest.newBuilder()
                                        .addSuccess(RequestOp.newBuilder()
                                                .setRequestPut(
                                                        entry(5, "l/b", 11).getPut())))));

        assertThat(kv.refusal(entry(0, "l/a", 10))).as("format 4").isEmpty();
        assertThat(kv.refusal(entry(5, "l/a", 10))).as("an entry that exists").isEmpty();
        assertThat(kv.refusal(entry(5, "l/c", 11))).as("no entry").isEmpty();
        assertThat(kv.refusal(entry(5, "l/b", 11))).isEqualTo(EtcdError.LOCK_HELD.text());
        assertThat(kv.refusal(nested)).isEqualTo(EtcdError.LOCK_HELD.text());
        kv.nowMs += TTL_MS;
        assertThat(kv.refusal(nested)).as("after the TTL").isEmpty();
    }

    private static KeyspaceCommand.Builder entry(int format, String key, long lease) {
        return KeyspaceCommand.newBuilder()
                .setFormat(format)
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setLease(lease));
    }

    @Test
    void oneOwnerHoldsItUntilItIsReleased() throws IOException {
        assertThat(lock("a")).isEqualTo(new KvResult.LockHeld(1, true));
        kv.nowMs += 1_000;
        assertThat(lock("b")).isEqualTo(new KvResult.LockRefused("a", 1, TTL_MS - 1_000));
        assertThat(kv.one(new KvCommand.Unlock("l", "b"))).isInstanceOf(KvResult.LockRefused.class);
        assertThat(kv.one(new KvCommand.Unlock("l", "a"))).isEqualTo(new KvResult.Deleted(2));
        assertThat(kv.one(new KvCommand.Unlock("l", "a"))).isEqualTo(new KvResult.NotFound());
        assertThat(lock("b")).isEqualTo(new KvResult.LockHeld(3, true));
    }

    @Test
    void prolongingKeepsTheTokenAndTakesNoRevision() throws IOException {
        lock("a");
        kv.nowMs += TTL_MS - 1;
        assertThat(lock("a")).isEqualTo(new KvResult.LockHeld(1, false));
        assertThat(kv.shard.reader().revision()).isEqualTo(1);
        kv.nowMs += TTL_MS - 1;
        assertThat(lock("b")).isEqualTo(new KvResult.LockRefused("a", 1, 1));
    }

    @Test
    void aLockWhoseTimeHasRunOutGoesToTheNextWithALargerToken() throws IOException {
        lock("a");
        kv.nowMs += TTL_MS;
        assertThat(lock("b")).isEqualTo(new KvResult.LockHeld(2, true));
        assertFenced(write(1));
        assertThat(write(2)).isInstanceOf(KvResult.Written.class);
    }

    /**
     * Regression: the refusal of the old holder was stored, and answered the new holder's write with the same
     * {@code Idempotency-Key}.
     */
    @Test
    void aLateWriteOfTheOldHolderIsNotTheAnswerToTheNewOne() throws IOException {
        lock("a");
        kv.nowMs += TTL_MS;
        lock("b");
        Optional<String> same = Optional.of("done");
        assertFenced(write(1, 2, same));
        KvResult written = write(2, 2, same);
        assertThat(written).isEqualTo(new KvResult.Written(3, true));
        assertThat(write(2, 2, same)).as("the same once more").isEqualTo(written);
    }

    /** S3: the previous version stores that refusal, and applies the same log until the cluster is finalized. */
    @Test
    void byTheRulesOfTheFirstFormatItIs() throws IOException {
        lock("a");
        kv.nowMs += TTL_MS;
        lock("b");
        Optional<String> same = Optional.of("done");
        assertFenced(write(1, 1, same));
        assertFenced(write(2, 1, same));
    }

    @Test
    void theFirstOwnerToComeBackLateGetsANewToken() throws IOException {
        lock("a");
        kv.nowMs += TTL_MS;
        assertThat(lock("a")).isEqualTo(new KvResult.LockHeld(2, true));
        assertFenced(write(1));
    }

    @Test
    void aFenceOfAReleasedLockIsRefused() throws IOException {
        lock("a");
        assertThat(write(1)).isInstanceOf(KvResult.Written.class);
        kv.one(new KvCommand.Unlock("l", "a"));
        assertFenced(write(1));
    }

    @Test
    void expiryComesThroughTheLogAndNeverBeforeItsTime() throws IOException {
        lock("a");
        long end = kv.nowMs + TTL_MS;
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(end);
        assertThat(kv.shard.reader().dueExpiries(end - 1, 10)).isEmpty();
        assertThat(kv.shard.reader().dueExpiries(end, 10)).containsExactly(new KvCommand.ExpireLock("l", 1));
        // A leader with a wrong clock proposes the expiry early, which does nothing.
        assertThat(kv.one(new KvCommand.ExpireLock("l", 1))).isInstanceOf(KvResult.PreconditionFailed.class);
        kv.nowMs = end;
        assertThat(kv.one(new KvCommand.ExpireLock("l", 1))).isEqualTo(new KvResult.Deleted(2));
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(Long.MAX_VALUE);
        assertThat(kv.one(new KvCommand.ExpireLock("l", 1))).isEqualTo(new KvResult.NotFound());
    }

    @Test
    void aReplicaThatRestartsKnowsWhoHoldsIt() throws IOException {
        lock("a");
        kv.reopen();
        assertThat(lock("b")).isInstanceOf(KvResult.LockRefused.class);
    }
}
