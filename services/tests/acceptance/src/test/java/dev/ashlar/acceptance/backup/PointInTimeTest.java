package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Random times are recovered exactly, after leaders and the archiver were killed and S3 was frozen under load. */
@Tag("faults")
class PointInTimeTest {
    private static final long SEED = Long.getLong("ashlar.acceptance.seed", 58);
    private static final int TIMES = 20;

    /** The load continues until the gaps are this share of the archive, so a slow machine only makes the test longer. */
    private static final double GAP_SHARE_MAX = 0.125;

    @TempDir
    private Path directory;

    private enum Fault {
        LEADER_KILLED,
        ARCHIVER_KILLED,
        S3_FROZEN
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void everyTimeIsRecoveredOrRefusedAsAGap(int shards) throws IOException {
        Random random = new Random(SEED + shards);
        try (ArchivedCluster archived = ArchivedCluster.start(
                "point-in-time-" + shards,
                new ClusterSize(3, 1, shards),
                directory,
                Map.of("ASHLAR_VERIFY_EVERY_MS", "4000"))) {
            archived.startArchiver();
            MarkedWrites writes = new MarkedWrites(archived.cluster, random.nextLong());
            try (writes) {
                archived.awaitArchived();
                List<Fault> faults = new ArrayList<>(List.of(
                        Fault.LEADER_KILLED,
                        Fault.LEADER_KILLED,
                        Fault.ARCHIVER_KILLED,
                        Fault.ARCHIVER_KILLED,
                        Fault.S3_FROZEN));
                Collections.shuffle(faults, random);
                faults.forEach(fault -> strike(archived, writes, fault, random));
                await().atMost(Duration.ofMinutes(8))
                        .pollInterval(Duration.ofSeconds(4))
                        .until(() -> gapShare(archived.list()) <= GAP_SHARE_MAX);
            }
            archived.awaitArchived();
            archived.archiver().stop(60);
            archived.cluster.processes().forEach(ServerProcess::kill);

            checkRandomTimes(archived, writes, random);

            Ran latest = archived.recover("latest");
            assertThat(latest.output()).as("seed %d", SEED).contains("is the leader's", "verified");
            checkRestored(archived.file(), shards, writes);
        }
    }

    private static void strike(ArchivedCluster archived, MarkedWrites writes, Fault fault, Random random) {
        LocalCluster cluster = archived.cluster;
        Runnable moreWrites = () -> {
            int wanted = writes.acknowledged("http").size() + 50 + random.nextInt(100);
            cluster.await(
                    "writes during the fault " + fault,
                    () -> writes.acknowledged("http").size() > wanted);
        };
        switch (fault) {
            case LEADER_KILLED -> {
                ServerProcess leader = cluster.leaderOf("key-" + random.nextInt(100));
                leader.kill();
                moreWrites.run();
                leader.start();
                cluster.awaitReady(leader);
            }
            case ARCHIVER_KILLED -> {
                archived.archiver().kill();
                archived.startArchiver();
            }
            case S3_FROZEN -> {
                archived.s3.signal("STOP");
                moreWrites.run();
                moreWrites.run();
                archived.s3.signal("CONT");
            }
        }
        archived.awaitArchived();
    }

    private static double gapShare(List<ArchivedCluster.Row> rows) {
        double gapMs = rows.stream()
                .filter(row -> !row.isRecoverable())
                .mapToLong(row -> row.toMs() - row.fromMs())
                .sum();
        return gapMs / (rows.getLast().toMs() - rows.getFirst().fromMs());
    }

    /** One random time from each twentieth of the archive. */
    private static void checkRandomTimes(ArchivedCluster archived, MarkedWrites writes, Random random)
            throws IOException {
        List<ArchivedCluster.Row> rows = archived.list();
        long startMs = rows.getFirst().fromMs();
        long partMs = (rows.getLast().toMs() - startMs) / TIMES;
        int recovered = 0;
        for (int part = 0; part < TIMES; part++) {
            long timeMs = startMs + part * partMs + (long) (random.nextDouble() * partMs);
            Ran ran = archived.recover(timeMs);
            String context = "seed %d, %s, %s%n%s".formatted(SEED, Instant.ofEpochMilli(timeMs), rows, ran.output());
            if (rows.stream()
                    .anyMatch(row -> row.state().equals("gap") && row.fromMs() < timeMs && timeMs < row.toMs())) {
                assertThat(ran.exit()).as(context).isEqualTo(3);
                assertThat(ran.output()).contains("is in a gap", "The nearest usable times are");
                assertThat(archived.file()).doesNotExist();
            } else {
                assertThat(ran.exit()).as(context).isZero();
                assertThat(writes.violations(archived.file(), timeMs))
                        .as(context)
                        .isEmpty();
                if (part > 2 && part < TIMES - 3) {
                    assertThat(writes.violations(archived.file(), startMs))
                            .as("negative control: an earlier time")
                            .isNotEmpty();
                    assertThat(writes.violations(archived.file(), rows.getLast().toMs()))
                            .as("negative control: a later time")
                            .isNotEmpty();
                }
                recovered++;
            }
        }
        System.out.printf("%d of %d times recovered; %s%n", recovered, TIMES, rows);
        assertThat(recovered).as("seed %d, %s", SEED, rows).isGreaterThanOrEqualTo(15);
        assertThat(rows)
                .extracting(ArchivedCluster.Row::timeline)
                .containsOnly(rows.getFirst().timeline());
    }

    /** The file is an ordinary backup: keys, leases and users come back into their keyspaces. */
    private static void checkRestored(Path file, int shards, MarkedWrites writes) {
        try (LocalCluster target =
                LocalCluster.start("point-in-time-restored-" + shards, new ClusterSize(1, 1, shards), Settings.ETCD)) {
            Ran restore = AshlarCli.run(target, "restore", file);
            assertThat(restore.exit()).as(restore.output()).isZero();
            ServerProcess store = target.stores().getFirst();
            Http http = new Http(store.ports().url(), "");
            for (String marker : writes.acknowledged("keyspace")) {
                assertThat(http.send("GET", "/v1/keyspaces/team-b/kv/" + MarkedWrites.key(marker), "")
                                .body())
                        .isEqualTo(marker);
            }
            for (String marker : writes.acknowledged("leased")) {
                String key = MarkedWrites.base64(MarkedWrites.key(marker));
                String lease = MarkedWrites.TEAM_A
                        .call(store.etcdPort(), "kv/range", "{\"key\":\"" + key + "\"}")
                        .at("/kvs/0/lease")
                        .asText();
                assertThat(MarkedWrites.TEAM_A
                                .call(store.etcdPort(), "lease/timetolive", "{\"ID\":\"" + lease + "\"}")
                                .path("grantedTTL")
                                .asInt())
                        .as(marker)
                        .isEqualTo(3_600);
            }
            assertThat(MarkedWrites.TEAM_A
                            .call(store.etcdPort(), "auth/user/list", "{}")
                            .path("users")
                            .toString())
                    .contains(writes.acknowledged("user"));
            assertThat(List.of("http", "keyspace", "etcd", "leased", "user", "doomed"))
                    .allSatisfy(kind ->
                            assertThat(writes.acknowledged(kind)).as(kind).hasSizeGreaterThan(5));
        }
    }
}
