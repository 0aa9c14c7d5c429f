package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.store.kv.command.CommandWeight;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvCommandCodec;
import dev.ashlar.store.kv.command.KvEnvelope;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.command.TxnOp;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;
import dev.ashlar.store.replica.LeaderClock;

import static dev.ashlar.store.kv.KvFixture.delete;
import static dev.ashlar.store.kv.KvFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

/** S4 in data format 5: no load evicts a young response, a replay never writes, and a batch has one response. */
class YoungResponsesTest {
    private static final int ANSWERS_MAX = 20;
    private static final long YOUNG_MS = Limits.IDEMPOTENCY_YOUNG_MS;
    private static final KeyspaceRef TABLE = KeyspaceRef.KEY_TABLE;

    private KvFixture kv;
    private int format = 5;

    @BeforeEach
    void open() throws IOException {
        kv = new KvFixture(ANSWERS_MAX, Limits.IDEMPOTENCY_WINDOW_MS);
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    private KvEnvelope keyed(String key, KvCommand command) {
        return KvEnvelope.of(command, format, kv.nowMs, Optional.of(key), Optional.empty());
    }

    private static KvSubmission submission(KvEnvelope envelope, List<KvResult> results) {
        return new KvSubmission(envelope, new KvCallback() {
            @Override
            public void applied(KvResult result) {
                results.add(result);
            }

            @Override
            public void failed(Command.Failure failure) {
                throw new AssertionError(failure);
            }
        });
    }

    private KvResult apply(KvEnvelope envelope) throws IOException {
        List<KvResult> results = new ArrayList<>();
        kv.run(List.of(submission(envelope, results)));
        return results.getFirst();
    }

    private void burst(String name, int writes) throws IOException {
        for (int i = 0; i < writes; i++) {
            apply(keyed(name + i, put("other", "v")));
        }
    }

    private KeyspaceRef create(String name, long quotaBytes) throws IOException {
        KeyspaceCreation.Builder creation =
                KeyspaceCreation.newBuilder().setName(name).setQuotaBytes(quotaBytes);
        KeyspaceEntry entry = (KeyspaceEntry)
                kv.etcd(KeyspaceCommand.newBuilder().setCreation(creation)).answer();
        return new KeyspaceRef(entry.getNumber(), false);
    }

    private byte[] row(byte[] key) throws IOException {
        kv.reopen(); // The cache of the keyspaces' rows does not follow these rows.
        return kv.shard.edit(rows -> rows.get(key)).orElseThrow();
    }

    private long places() throws IOException {
        ShardCounters counters = ShardCounters.read(row(Rows.COUNTERS));
        return counters.nextAnswer - counters.firstAnswer;
    }

    @Test
    void aRetryAfterANeighboursBurstDoesNotOverwriteANewerValue() throws IOException {
        KvResult first = apply(keyed("id", put("flag", "old")));
        kv.one(put("flag", "new"));

        kv.nowMs += YOUNG_MS - 1;
        burst("import", 5 * ANSWERS_MAX);
        kv.reopen();
        burst("more", ANSWERS_MAX);

        assertThat(apply(keyed("id", put("flag", "old")))).isEqualTo(first);
        assertThat(kv.value("flag")).isEqualTo("new");
    }

    @Test
    void format4EvictsAYoungResponseAsItsReleasesDo() throws IOException {
        format = 4;
        KvResult first = apply(keyed("id", put("flag", "old")));

        burst("import", ANSWERS_MAX);

        assertThat(places()).isEqualTo(ANSWERS_MAX);
        assertThat(apply(keyed("id", put("flag", "old")))).isNotEqualTo(first);
    }

    @Test
    void aLeaderThatStillStampsFormat4KeepsTheYoungResponsesOfAnOverfullWindow() throws IOException {
        KvResult first = apply(keyed("id", put("flag", "old")));
        burst("import", ANSWERS_MAX);

        format = 4;
        burst("late", ANSWERS_MAX);

        assertThat(apply(keyed("id", put("flag", "old")))).isEqualTo(first);
    }

    @Test
    void afterABurstTheWindowShrinksInBoundedStepsToItsUsualSize() throws IOException {
        burst("import", ANSWERS_MAX + 40);
        kv.nowMs += YOUNG_MS;

        kv.one(delete("none"));
        assertThat(places()).isEqualTo(ANSWERS_MAX + 36);
        burst("steady", 1);
        assertThat(places()).isEqualTo(ANSWERS_MAX + 32);
        burst("later", 12);

        assertThat(places()).isEqualTo(ANSWERS_MAX);
        assertThat(apply(keyed("import" + (ANSWERS_MAX + 39), put("other", "v")).asReplay()))
                .as("an old response stays while there is room")
                .isEqualTo(new KvResult.Written(ANSWERS_MAX + 40, false));
    }

    @Test
    void aReplayGetsTheStoredResponseOrChangesNothing() throws IOException {
        KvResult first = apply(keyed("id", put("flag", "old")));
        kv.one(put("flag", "new"));
        assertThat(apply(keyed("id", put("flag", "old")).asReplay())).isEqualTo(first);

        kv.nowMs += YOUNG_MS;
        burst("import", ANSWERS_MAX);

        assertThat(apply(keyed("id", put("flag", "old")).asReplay())).isEqualTo(KvResult.NOT_STORED);
        assertThat(kv.value("flag")).isEqualTo("new");
    }

    @Test
    void aReplayThatOvertakesTheFirstAttemptLeavesNoResponse() throws IOException {
        assertThat(apply(keyed("id", put("a", "1")).asReplay())).isEqualTo(KvResult.NOT_STORED);

        assertThat(apply(keyed("id", put("a", "1")))).isEqualTo(new KvResult.Written(1, true));
    }

    @Test
    void aReplayOfATransactionThatOnlyReadsIsExecuted() throws IOException {
        KvCommand reads = new KvCommand.Txn(List.of(), List.of(new TxnOp.Get("a")), List.of());

        assertThat(apply(keyed("id", reads).asReplay())).isInstanceOf(KvResult.TxnDone.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchHasOneResponseAndEachWriteItsOwnRevision(boolean isInKeyspace) throws IOException {
        KeyspaceRef keys = isInKeyspace ? create("team", 0) : TABLE;
        KvCommand batch = new KvCommand.Batch(
                List.of(put("a", "1"), put("a", "2"), put("a", "3", Precondition.ABSENT, 0), delete("none")));
        long before = isInKeyspace ? 1 : 0;
        long etcdBefore = kv.etcdRevision();

        KvResult first = apply(keyed("id", batch).in(keys));
        apply(keyed("newer", put("a", "newer")).in(keys));

        assertThat(first)
                .isEqualTo(new KvResult.BatchDone(List.of(
                        new KvResult.Written(before + 1, true),
                        new KvResult.Written(before + 2, false),
                        new KvResult.PreconditionFailed(before + 2, true),
                        new KvResult.NotFound())));
        assertThat(kv.etcdRevision()).isEqualTo(etcdBefore + (isInKeyspace ? 0 : 3));
        assertThat(places()).isEqualTo(2);
        assertThat(apply(keyed("id", batch).in(keys))).isEqualTo(first);
        assertThat(kv.shard.reader().keys(keys).get("a").orElseThrow().value())
                .asString()
                .isEqualTo("newer");
    }

    @Test
    void aBatchThatIsRefusedForNowIsExecutedByItsRetry() throws IOException {
        KvCommand batch = new KvCommand.Batch(List.of(put("a", "1"), put("b", "1")));
        kv.one(new KvCommand.Closing(true));
        assertThat(apply(keyed("id", batch)))
                .isInstanceOfSatisfying(KvResult.Rejected.class, refused -> assertThat(refused.code())
                        .isEqualTo(ErrorCode.RESTORING));

        kv.one(new KvCommand.Closing(false));

        assertThat(apply(keyed("id", batch))).isInstanceOf(KvResult.BatchDone.class);
        assertThat(kv.value("b")).isEqualTo("1");
    }

    @Test
    void aBatchThatReachesTheQuotaHalfwayIsNotExecutedAgain() throws IOException {
        KeyspaceRef team = create("team", 3_000);
        KvCommand batch = new KvCommand.Batch(List.of(put("a", "v".repeat(2_000)), put("b", "v".repeat(2_000))));

        KvResult.BatchDone first = (KvResult.BatchDone) apply(keyed("id", batch).in(team));

        assertThat(first.results()).hasExactlyElementsOfTypes(KvResult.Written.class, KvResult.Rejected.class);
        assertThat(apply(keyed("id", batch).in(team))).isEqualTo(first);
    }

    @Test
    void aBusyKeyspaceReachesTheBudgetWhileItsRetriesAndAQuietKeyspaceContinue() throws IOException {
        KeyspaceRef quiet = create("quiet", 0);
        KeyspaceRef busy = create("busy", 0);
        KvResult first = apply(keyed("id", put("state", "old")).in(quiet));
        apply(keyed("document", put("document", "v".repeat(60_000))).in(busy));
        KvCommand large =
                new KvCommand.Txn(List.of(), List.of(new TxnOp.Delete("none"), new TxnOp.Get("document")), List.of());
        KvReader reader = kv.shard.reader();

        int admitted = 0;
        while (admitted < 3_000 && reader.hasRoomForResponse(busy, "txn" + admitted, kv.nowMs)) {
            apply(keyed("txn" + admitted++, large).in(busy));
        }

        assertThat(admitted * 60_000L).isBetween(100L << 20, Limits.IDEMPOTENCY_YOUNG_BYTES_MAX);
        assertThat(reader.hasRoomForResponse(busy, "txn0", kv.nowMs)).isTrue();
        assertThat(reader.hasRoomForResponse(quiet, "new", kv.nowMs)).isTrue();
        assertThat(apply(keyed("id", put("state", "old")).in(quiet))).isEqualTo(first);
        assertThat(reader.hasRoomForResponse(busy, "new", kv.nowMs + YOUNG_MS + 1_000))
                .isTrue();
    }

    /** The bytes are those of data format 5, and must never change. */
    @Test
    void theEntryAndTheRowsOfABatchArePinned() throws IOException {
        KvEnvelope batch = keyed("id", new KvCommand.Batch(List.of(put("a", "1"), delete("b"))));
        HexFormat hex = HexFormat.of();

        apply(batch);

        assertThat(List.of(
                        hex.formatHex(KvCommandCodec.encode(batch)),
                        hex.formatHex(KvCommandCodec.encode(batch.asReplay())),
                        hex.formatHex(row(IdempotencyWindow.row(TABLE, "id"))),
                        hex.formatHex(row(Rows.answerOrder(0)))))
                .containsExactly(
                        "050180a0f1c2b134026964fb23d09f861a10cf0e02010161000001013102016200",
                        "051180a0f1c2b134026964fb23d09f861a10cf0e02010161000001013102016200",
                        "0080a0f1c2b134fb23d09f861a10cf0f02020104",
                        "80a0f1c2b134026964");
        assertThat(KvCommandCodec.encode(batch)).hasSize(KvCommandCodec.expectedBytes(batch));
        assertThat(CommandWeight.of(KvCommandCodec.encode(batch)).operations()).isEqualTo(2);
    }

    @Test
    void aBatchOrAReplayOfAnOlderFormatOrWithoutAKeyIsNoCommand() {
        for (KvEnvelope envelope : List.of(
                keyed("id", new KvCommand.Batch(List.of(delete("b")))),
                keyed("id", delete("b")).asReplay())) {
            byte[] bytes = KvCommandCodec.encode(envelope);
            assertThat(KvCommandCodec.decode(bytes)).contains(envelope);
            bytes[0] = 4;
            assertThat(KvCommandCodec.decode(bytes)).isEmpty();
        }
        assertThat(KvCommandCodec.decode(HexFormat.of().parseHex("0500" + "00" + "02016200")))
                .isPresent();
        assertThat(KvCommandCodec.decode(HexFormat.of().parseHex("0510" + "00" + "02016200")))
                .isEmpty();
        assertThat(KvCommandCodec.decode(HexFormat.of().parseHex("0500" + "00" + "0e01" + "02016200")))
                .isEmpty();
    }

    private record Retry(long dueMs, int write, boolean isReplay) {}

    /**
     * Each write is sent twice: within a minute, or later as a replay. Leaders change and restart, and their wall clocks
     * are wrong by hours. The shard has a revision for each write, and all replicas have the same rows.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void underChangingLeadersAndBurstsEachWriteIsAppliedOnce(long seed) throws IOException {
        Random random = new Random(seed);
        KvStateMachine[] replicas = {kv.open("0"), kv.open("1"), kv.open("2")};
        long[] nowMs = {0};
        int[] leader = {0};
        LeaderClock clock = new LeaderClock(
                () -> replicas[leader[0]].reader().timeMs(),
                () -> KvFixture.START_MS + random.nextLong(36_000_000),
                () -> nowMs[0] * 1_000_000);
        List<Retry> retries = new ArrayList<>();
        List<KvResult> firsts = new ArrayList<>();
        Set<Boolean> replaysFound = new HashSet<>();
        int term = 1;
        try {
            for (int index = 1; index <= 400; index++) {
                nowMs[0] += random.nextLong(2_000);
                if (random.nextInt(40) == 0) {
                    replicas[leader[0]].close();
                    replicas[leader[0]] = kv.open(Integer.toString(leader[0]));
                    leader[0] = random.nextInt(replicas.length);
                    term++;
                }
                kv.nowMs = clock.nowMs(term);
                List<Retry> due = retries.stream()
                        .filter(retry -> retry.dueMs() <= nowMs[0])
                        .toList();
                retries.removeAll(due);
                List<KvResult> repeated = new ArrayList<>();
                List<KvSubmission> entry = new ArrayList<>();
                for (Retry retry : due) {
                    KvEnvelope again = keyed("id" + retry.write(), put("k", "v"));
                    entry.add(submission(retry.isReplay() ? again.asReplay() : again, repeated));
                }
                for (int i = 0, writes = random.nextInt(20) == 0 ? 3 * ANSWERS_MAX : 1; i < writes; i++) {
                    int write = firsts.size() + i;
                    long afterMs = random.nextLong(2 * YOUNG_MS);
                    retries.add(new Retry(nowMs[0] + afterMs, write, afterMs >= YOUNG_MS - 2_000));
                    entry.add(submission(keyed("id" + write, put("k", "v")), firsts));
                }
                LogEntry own = KvFixture.entry(index, entry);
                for (int replica = 0; replica < replicas.length; replica++) {
                    replicas[replica].apply(
                            replica == leader[0] ? own : new LogEntry(index, own.commands(), List.of()));
                    replicas[replica].endOfTurn();
                }
                for (int i = 0; i < due.size(); i++) {
                    boolean isLost = due.get(i).isReplay() && repeated.get(i).equals(KvResult.NOT_STORED);
                    assertThat(repeated.get(i))
                            .isEqualTo(
                                    isLost
                                            ? KvResult.NOT_STORED
                                            : firsts.get(due.get(i).write()));
                    if (due.get(i).isReplay()) {
                        replaysFound.add(!isLost);
                    }
                }
            }

            assertThat(replaysFound).containsExactlyInAnyOrder(true, false);
            for (KvStateMachine replica : replicas) {
                assertThat(replica.reader().revision()).isEqualTo(firsts.size());
                assertThat(replica.checksum()).isEqualTo(replicas[0].checksum());
            }
        } finally {
            for (KvStateMachine replica : replicas) {
                replica.close();
            }
        }
    }
}
