package dev.ashlar.measure.compare;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.bench.load.Counts;
import dev.ashlar.bench.load.LoadResult;
import dev.ashlar.bench.load.LoadSpec;
import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.bench.load.Workload;

import static org.assertj.core.api.Assertions.assertThat;

class ReportTest {
    private static LoadResult result(String target, int operations, double cpuSeconds, long nanos) {
        Counts counts = new Counts();
        for (int i = 0; i < operations; i++) {
            counts.writes().recordValue(nanos);
        }
        return new LoadResult(
                target,
                LoadSpec.of(Workload.PUT, 16, Duration.ZERO, Duration.ofSeconds(1)),
                1,
                counts,
                0.1,
                new ProcessStat.Usage(cpuSeconds, 100 << 20, 200 << 20));
    }

    @Test
    void roundsAreAddedUpAndRatiosFormed() {
        Measured ours = Measured.of(
                List.of(result("ashlar-6", 3_000, 0.3, 2_000_000), result("ashlar-6", 5_000, 0.5, 2_000_000)));
        Measured theirs = Measured.of(List.of(result("etcd-grpc", 2_000, 0.8, 8_000_000)));
        assertThat(ours.sum().opsPerSecond()).isEqualTo(4_000);
        assertThat(ours.sum().serverCpuPer10k()).isEqualTo(1.0);
        Report report = new Report(List.of(ours, theirs));
        assertThat(report.ratios()).isEqualTo("""
                Divided by etcd-grpc:

                | workload | ashlar-6 ops/s |   p99 |   CPU |
                |:---------|---------------:|------:|------:|
                | put, 16  |          2.00× | 0.25× | 0.25× |
                """);
        assertThat(report.details()).contains("| ashlar-6", "| etcd-grpc");
    }

    @Test
    void thePictureHasBarsInProportion() {
        Measured ours = Measured.of(List.of(result("native-1", 4_000, 0.3, 2_000_000)));
        Measured theirs = Measured.of(List.of(result("etcd-grpc", 1_000, 0.8, 8_000_000)));

        Report report = new Report(List.of(ours, theirs));

        assertThat(report.picture())
                .containsPattern("width=\"260\"[^\n]*>4,000<")
                .containsPattern("width=\"65\"[^\n]*>1,000<");
        assertThat(report.ratios()).contains("| native-1 ops/s |   p99 |");
        assertThat(report.memory()).isEqualTo("Memory of all servers in MiB: native-1 100, etcd-grpc 100.\n");
    }

    @Test
    void etcdsLeaderIsTheBaselineOfAllWhenItWasMeasured() {
        Measured ours = Measured.of(List.of(result("ashlar-6", 3_000, 0.3, 2_000_000)));
        Measured members = Measured.of(List.of(result("etcd-grpc", 1_000, 0.8, 8_000_000)));
        Measured leader = Measured.of(List.of(result("etcd-grpc-leader", 2_000, 0.2, 4_000_000)));

        assertThat(new Report(List.of(ours, members, leader)).ratios())
                .contains("Divided by etcd-grpc-leader:", "| ashlar-6 ops/s |   p99 |   CPU | etcd-grpc ops/s |")
                .containsPattern("put, 16 +\\| +1.50× \\| 0.50× \\| 1.00× \\| +0.50× \\|");
        assertThat(new Report(List.of(ours)).ratios()).isEmpty();
    }
}
