package dev.ashlar.cli.migrate;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Terminal;
import dev.ashlar.cli.migrate.Target.State;
import dev.ashlar.etcd.proto.KeyspaceSetup;
import dev.ashlar.etcd.proto.Permission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class MigrationTest {
    private FakeEtcd etcd = new FakeEtcd();
    private final FakeKeyspace keyspace = new FakeKeyspace();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private Map<String, String> passwords = Map.of();

    @BeforeEach
    void fill() {
        IntStream.range(10, 30).forEach(key -> etcd.txn("k" + key));
    }

    private Migration migration(String input, boolean interactive) {
        PrintStream out = new PrintStream(err, true, UTF_8);
        Terminal terminal =
                new Terminal(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, Map.of(), interactive);
        return new Migration(etcd, keyspace, passwords, terminal, Duration.ZERO);
    }

    private Migration.Result migrate() throws InterruptedException {
        return migration("", false).run(false);
    }

    /** Copies and compares, but does not confirm the cutover. */
    private void copyOnly() {
        assertThatThrownBy(() -> migration("\n", false).run(true)).hasMessageContaining("input has ended");
    }

    private void assertMigrated(Migration.Result result) {
        assertThat(keyspace.state).isEqualTo(State.CUT_OVER);
        assertThat(result.revision()).isEqualTo(etcd.revision);
        assertThat(keyspace.keys).usingRecursiveComparison().isEqualTo(etcd.keys);
    }

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theCopySurvivesWritesCompactionsBrokenWatchesAndInterruptions(int seed) throws InterruptedException {
        Random random = new Random(seed);
        etcd.responsesPerWatch = 4;
        etcd.others = () -> {
            String again = "k" + random.nextInt(10, 30);
            etcd.txn(
                    "k" + random.nextInt(30, 35),
                    "-" + again,
                    random.nextBoolean() ? again : "-k" + random.nextInt(10, 30));
            etcd.txn("k" + random.nextInt(10, 30));
            if (keyspace.state == State.COPYING) {
                etcd.compacted = keyspace.progress.position().revision() - 1;
            }
        };
        for (int i = 0; i < 3; i++) {
            keyspace.writesLeft = random.nextInt(5);
            assertThatThrownBy(this::migrate).hasMessage("interrupted");
        }
        long base = keyspace.progress.base();
        assertThatThrownBy(this::migrate).hasMessageContaining("there was no cutover");
        assertThat(keyspace.state).isEqualTo(State.COPYING);
        etcd.others = () -> {};
        etcd.leases.put(5L, 60L);

        assertMigrated(migrate());
        assertThat(keyspace.progress.base()).isEqualTo(base);
        assertThat(keyspace.leases).isEqualTo(etcd.leases);
    }

    @Test
    void aRevisionLargerThanARequestContinuesInItsMiddle() throws InterruptedException {
        copyOnly();
        etcd.txn(IntStream.range(0, 2_100).mapToObj(key -> "many" + key).toArray(String[]::new));
        keyspace.writesLeft = 0;
        assertThatThrownBy(this::migrate).hasMessage("interrupted");
        assertThat(keyspace.progress.position().changes()).isEqualTo(2_000);

        try (Copier copier = new Copier(etcd, keyspace, keyspace.progress)) {
            copier.catchUp();
        }

        assertThat(keyspace.progress.position()).isEqualTo(new Target.Position(etcd.revision, 0));
        assertThat(keyspace.keys.keySet()).isEqualTo(etcd.keys.keySet());
    }

    @Test
    void aCopyWhoseChangesAreCompactedStartsOver() throws InterruptedException {
        copyOnly();
        etcd.txn("-k10");
        etcd.txn("k11");
        etcd.compacted = etcd.revision;

        assertMigrated(migrate());
        assertThat(err.toString(UTF_8)).contains("starting over");
    }

    @Test
    void thePauseReadsNoPageOfKeys() throws InterruptedException {
        int[] pagesWhenReady = {0};
        etcd.others = () -> {
            if (pagesWhenReady[0] == 0 && err.toString(UTF_8).contains("ready:")) {
                pagesWhenReady[0] = etcd.pagesRead;
                etcd.txn("last");
            }
        };

        assertMigrated(migration("cutover\n", false).run(true));
        assertThat(etcd.pagesRead).isPositive().isEqualTo(pagesWhenReady[0]);
    }

    @Test
    void aPersonIsAskedAgainWhileTheSourceMoves() throws InterruptedException {
        etcd.others = () -> {
            if (!err.toString(UTF_8).contains("there was no cutover")) {
                etcd.txn("busy");
            }
        };

        assertMigrated(migration("cutover\ncutover\n", true).run(true));
    }

    @Test
    void aLeaseThatEndsDuringAFailedAttemptDoesNotComeBack() throws InterruptedException {
        etcd.leases.put(5L, 60L);
        etcd.others = () -> {
            if (keyspace.leases.containsKey(5L) && etcd.leases.remove(5L) != null) {
                etcd.txn("-k10");
            }
        };
        assertThatThrownBy(this::migrate).hasMessageContaining("there was no cutover");

        assertMigrated(migrate());
        assertThat(keyspace.leases).isEmpty();
    }

    @Test
    void aCutoverWithAnUnknownOutcomeSaysSoAndTheNextRunTells() throws InterruptedException {
        copyOnly();
        err.reset();
        keyspace.writesLeft = 0;

        assertThatThrownBy(this::migrate).hasMessage("interrupted");

        assertThat(err.toString(UTF_8)).contains("may have been opened").doesNotContain("refuses clients");
        assertMigrated(migrate());
    }

    @Test
    void tooManyRolesAreRefusedBeforeTheCopy() {
        Permission large = Permission.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1 << 20]))
                .build();
        etcd.accounts = new Accounts(false, Map.of(), Map.of("large", List.of(large)));

        assertRefused("exceed 1 MiB");
        assertThat(keyspace.state).isEqualTo(State.MISSING);
    }

    @Test
    void aChangeAfterTheCutoverFailsTheNextRun() throws InterruptedException {
        long revision = migrate().revision();
        assertThat(migrate().pause()).isEmpty();

        etcd.txn("late");

        assertThatThrownBy(this::migrate).hasMessageContaining("--rev " + (revision + 1));
    }

    @Test
    void leasesMayExpireAtEveryStepAndNoKeyOutlivesItsLease() throws InterruptedException {
        LongStream.rangeClosed(1, 400).forEach(etcd::grant);
        long[] next = {400};
        etcd.others = () -> etcd.expire(next[0]--);

        Migration.Result result = migrate();

        assertThat(etcd.revision).isGreaterThan(result.revision());
        assertThat(keyspace.keys.tailMap("session").values())
                .isNotEmpty()
                .allMatch(key -> keyspace.leases.containsKey(key.lease()));
        assertThat(migrate().revision()).isEqualTo(result.revision());
        assertThat(result.hasEndedLeases()).isTrue();
        assertThat(err.toString(UTF_8)).contains("until their TTL ends");
    }

    @ParameterizedTest
    @ValueSource(strings = {"k10", "-k10", "-session3", "-session4 k10"})
    void aWriteAmongExpiriesIsFound(String write) throws InterruptedException {
        LongStream.rangeClosed(1, 4).forEach(etcd::grant);
        migrate();

        etcd.expire(1);
        etcd.expire(2);
        etcd.txn(write.split(" ", -1));
        etcd.expire(4);

        assertThatThrownBy(this::migrate).hasMessageContaining("A client has written there");
    }

    @ParameterizedTest
    @ValueSource(strings = {"other", "k29 more", "-none"})
    void anEtcdWithTheSameIdAndAnotherLastRevisionIsNotTheMigratedOne(String last) throws InterruptedException {
        migrate();

        etcd = new FakeEtcd();
        IntStream.range(10, 29).forEach(key -> etcd.txn("k" + key));
        etcd.txn(last.split(" ", -1));

        assertThatThrownBy(this::migrate).hasMessageContaining("is not a copy of this etcd");
    }

    @Test
    void anotherEtcdWithTheSameIdLeavesAnUnfinishedCopyAlone() {
        copyOnly();
        int writes = keyspace.writes;

        etcd = new FakeEtcd();
        IntStream.range(0, 30).forEach(key -> etcd.txn("other" + key));

        assertThatThrownBy(this::migrate).hasMessageContaining("is not a copy of this etcd");
        assertThat(keyspace.writes).isEqualTo(writes);
    }

    @Test
    void theSourceIsRecognizedWhileTheKeyspaceHasOneOfItsKeys() throws InterruptedException {
        migrate();
        keyspace.ownRevision = 50;
        keyspace.keys.clear();
        keyspace.keys.put("new", new KeyValue("new".getBytes(UTF_8), 49, 49, 1, new byte[0], 0));
        keyspace.keys.put("k10", new KeyValue("k10".getBytes(UTF_8), 2, 50, 2, new byte[0], 0));
        assertThat(migrate().pause()).isEmpty();

        keyspace.keys.remove("k10");

        assertThatThrownBy(this::migrate).hasMessageContaining("may not be the one that was migrated");
    }

    @Test
    void theClusterItselfIsNoSource() {
        etcd.id = keyspace.setup.getClusterId();

        assertRefused("this Ashlar cluster itself");
        assertThat(keyspace.state).isEqualTo(State.MISSING);
    }

    @Test
    void aCopyThatIsFarBehindStartsOver() throws InterruptedException {
        copyOnly();
        LongStream.rangeClosed(0, Copier.BACKLOG_MAX).forEach(write -> etcd.txn("k10"));

        assertMigrated(migrate());
        assertThat(keyspace.progress.base()).isEqualTo(etcd.revision);
    }

    @Test
    void aLargeEtcdGetsNoNewWatchForALongBacklog() throws InterruptedException {
        copyOnly();
        etcd.databaseBytes = 1 << 30;
        etcd.responsesPerWatch = 0;
        LongStream.rangeClosed(0, Copier.LARGE_DATABASE_BACKLOG_MAX).forEach(write -> etcd.txn("k10"));

        try (Copier copier = new Copier(etcd, keyspace, keyspace.progress)) {
            assertThatThrownBy(copier::catchUp).hasMessageContaining("too many changes");
        }

        assertMigrated(migrate());
        assertThat(keyspace.progress.base()).isEqualTo(etcd.revision);
    }

    @Test
    void whatClientsWillLackIsListedByTheDryRunAndBeforeTheWritersStop() throws InterruptedException {
        keyspace.setup = KeyspaceSetup.newBuilder()
                .setClusterId(99)
                .setOnKubernetes(true)
                .setUnknownHost("team-a.ashlar.svc")
                .setNeedsToken(true)
                .setSpareBytes(10)
                .build();
        String[] remedies = {
            "etcd.enabled=true",
            "has no Service",
            "CLIENT:write@team-a",
            "QUOTA=256MiB",
            "Grow the volumes",
            "RETENTION=1h"
        };

        migration("", false).dryRun();
        assertThat(err.toString(UTF_8)).contains(remedies);
        err.reset();
        Migration.Result result = migration("cutover\n", false).run(true);

        assertThat(err.toString(UTF_8).split("ready:", 2)[0]).contains(remedies);
        assertThat(result.readiness().nextStep()).startsWith("Resolve the warnings");
    }

    @Test
    void aPreparedKeyspaceGetsNoWarningAndItsEndpointIsNamed() throws InterruptedException {
        keyspace.quotaBytes = 300;
        assertThat(migration("", false).dryRun().readiness().warnings())
                .singleElement()
                .asString()
                .contains("half of the quota");
        keyspace.quotaBytes = 1 << 20;

        Readiness readiness = migrate().readiness();

        assertThat(readiness.warnings()).isEmpty();
        assertThat(readiness.nextStep()).isEqualTo("Point the clients at http://team-a.ashlar.svc:2379");
    }

    static Stream<Arguments> differences() {
        return Stream.of(
                planted(
                        "another value",
                        k -> new KeyValue(k.key(), k.createRevision(), k.modRevision(), 1, new byte[8], 0)),
                planted("another revision", k -> new KeyValue(k.key(), 1, k.modRevision(), 1, k.value(), 0)),
                planted("another revision", k -> new KeyValue(k.key(), k.createRevision(), 1, 1, k.value(), 0)),
                planted(
                        "another version",
                        k -> new KeyValue(k.key(), k.createRevision(), k.modRevision(), 2, k.value(), 0)),
                planted(
                        "another lease",
                        k -> new KeyValue(k.key(), k.createRevision(), k.modRevision(), 1, k.value(), 9)),
                planted("is missing in the copy", k -> null));
    }

    private static Arguments planted(String words, UnaryOperator<KeyValue> change) {
        return Arguments.of(words, change);
    }

    @ParameterizedTest
    @MethodSource("differences")
    void aDifferenceInAnyKeyStopsTheMigration(String words, UnaryOperator<KeyValue> change) {
        copyOnly();
        for (String name : etcd.keys.keySet()) {
            keyspace.keys.compute(name, (same, key) -> change.apply(key));

            assertThatThrownBy(this::migrate)
                    .hasMessageContaining("the key " + name)
                    .hasMessageContaining(words);

            keyspace.keys.put(name, etcd.keys.get(name));
        }
        assertThat(keyspace.state).isEqualTo(State.COPYING);
    }

    @Test
    void aKeyThatOnlyTheCopyHasStopsTheMigration() {
        copyOnly();
        for (String name : List.of("a", "k12x", "k15x", "z")) {
            keyspace.keys.put(name, new KeyValue(name.getBytes(UTF_8), 2, 2, 1, new byte[0], 0));

            assertThatThrownBy(this::migrate).hasMessageContaining("the key " + name + " is in the copy, but not");

            keyspace.keys.remove(name);
        }
    }

    @Test
    void aDryRunCountsAndChangesNothing() throws InterruptedException {
        etcd.leases.put(5L, 60L);

        Migration.Plan plan = migration("", false).dryRun();

        assertThat(List.of(plan.revision(), plan.keys(), (long) plan.leases())).containsExactly(21L, 20L, 1L);
        assertThat(keyspace.state).isEqualTo(State.MISSING);
    }

    @Test
    void aKeyspaceThatCannotTakeTheCopyIsRefusedByBothRuns() {
        keyspace.state = State.IN_USE;
        assertRefused("has keys, leases or users");

        keyspace.state = State.COPYING;
        assertRefused("another etcd");

        keyspace.state = State.EMPTY;
        keyspace.ownRevision = etcd.revision;
        assertRefused("not below");
        assertThat(keyspace.writes).isZero();

        keyspace.ownRevision = 1;
        keyspace.quotaBytes = 50;
        assertRefused("exceeds the quota");
    }

    private void assertRefused(String words) {
        assertThatThrownBy(() -> migration("", false).dryRun()).hasMessageContaining(words);
        assertThatThrownBy(this::migrate).isInstanceOf(CliException.class).hasMessageContaining(words);
    }

    @Test
    void loginsNeedAnAdministratorAndUsersWithoutAPasswordAreNamed() throws InterruptedException {
        etcd.accounts = new Accounts(true, Map.of("root", List.of("root"), "app", List.of()), Map.of());
        passwords = Map.of("app", "secret");
        assertRefused("Give root one with --passwords");

        passwords = Map.of("root", "secret");
        assertMigrated(migrate());

        assertThat(err.toString(UTF_8)).contains("sets one: app\n");
    }

    @Test
    void aWatchThatKeepsFailingEndsTheRun() {
        copyOnly();
        etcd.txn("k10");
        etcd.responsesPerWatch = 0;

        assertThatThrownBy(this::migrate).hasMessageContaining("connection reset");
        assertThat(err.toString(UTF_8)).contains("Repeat the command to continue");
    }
}
