package dev.ashlar.measure.compare;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.measure.process.Result;

import static org.assertj.core.api.Assertions.assertThat;

class ReportTest {
    private static final Load PUT = new Load("put", 16);

    private final Report report = new Report(List.of("native", "etcd"));

    @Test
    void roundsAreAddedUpAndDividedByEtcd() {
        report.add(PUT, "native", new Result(1, 1, 3_000, 0, 1_000_000, 0.3, 4_096_000), 100 << 20);
        report.add(PUT, "native", new Result(1, 1, 5_000, 2, 3_000_000, 0.5, 4_096_000), 90 << 20);
        report.add(PUT, "etcd", new Result(1, 1, 2_000, 0, 8_000_000, 0.8, 4_096_000), 50 << 20);

        assertThat(report.ratios()).isEqualTo("""
                | workload, clients | etcd, ops/s | KiB | native ops/s |   p99 |   CPU | KiB |
                |:------------------|------------:|----:|-------------:|------:|------:|----:|
                | put, 16           |       2,000 | 2.0 |        2.00× | 0.25× | 0.25× | 1.0 |
                """);
        assertThat(report.memory()).endsWith("in MiB: native 100, etcd 50.\n");
        assertThat(report.failed()).isEqualTo(2);
    }

    @Test
    void eachRatioStandsBesideTheDocumentedOne() {
        report.add(PUT, "native", new Result(1, 1, 1_000, 0, 1, 1, 4_096_000), 0);
        report.add(PUT, "etcd", new Result(1, 1, 1_000, 0, 1, 1, 4_096_000), 0);
        String documented = report.ratios();

        report.add(PUT, "native", new Result(1, 1, 1_000, 0, 1, 9, 4_096_000), 0);

        assertThat(DocumentedRatios.beside(report.ratios(), documented)).contains("| 5.00× (1.00×) |");
        assertThat(DocumentedRatios.beside(report.ratios(), documented.replace("native", "jvm")))
                .contains("| 5.00× |");
    }

    @Test
    void thePictureHasBarsInProportion() {
        report.add(PUT, "native", new Result(1, 1, 4_000, 0, 1, 1, 4_096_000), 0);
        report.add(PUT, "etcd", new Result(1, 1, 1_000, 0, 1, 0.5, 4_096_000), 0);

        assertThat(report.picture())
                .containsPattern("width=\"260\"[^\n]*>400<")
                .containsPattern("width=\"65\"[^\n]*>100<")
                .containsPattern("width=\"130\"[^\n]*>50<");
    }

    @Test
    void theFirstOfEtcdsTargetsIsTheBaseline() {
        Report two = new Report(List.of("etcd-grpc-leader", "etcd-json"));
        two.add(PUT, "etcd-grpc-leader", new Result(1, 1, 2_000, 0, 1, 1, 4_096_000), 0);
        two.add(PUT, "etcd-json", new Result(1, 1, 1_000, 0, 1, 1, 4_096_000), 0);

        assertThat(two.ratios()).contains("etcd-grpc-leader, ops/s | KiB | etcd-json ops/s", "0.50×");
    }

    @Test
    void aFigureIsWorseOnlyIfEveryRoundIsWorseThanEveryRoundOfTheRelease() {
        Report both = new Report(List.of("native", "native@d5d54322", "etcd"));
        both.add(PUT, "native", new Result(1, 1, 1_000, 0, 1_000_000, 0.3, 1_024_000), 0);
        both.add(PUT, "native", new Result(1, 1, 2_000, 0, 1_000_000, 0.8, 2_048_000), 0);
        both.add(PUT, "native@d5d54322", new Result(1, 1, 1_500, 0, 1_000_000, 0.15, 6_144_000), 0);
        both.add(PUT, "native@d5d54322", new Result(1, 1, 2_500, 0, 1_000_000, 0.5, 10_240_000), 0);

        assertThat(both.besideReleases())
                .containsPattern("ops/s +\\| +1,000–2,000 \\| +1,500–2,500 \\| +\\|")
                .containsPattern("CPU, µs +\\| +300–400 \\| +100–200 \\| +worse")
                .containsPattern("KiB +\\| +1.0–1.0 \\| +4.0–4.0 \\| +better")
                .contains("Worse than native@d5d54322 in every round: put, 16 (CPU, µs).\n", "Repeat with --rounds 5");
        assertThat(report.besideReleases()).isEmpty();
    }

    @Test
    void nothingIsComparedWithoutBothSides() {
        assertThat(report.compares()).isTrue();
        assertThat(new Report(List.of("native", "jvm")).compares()).isFalse();
        assertThat(new Report(List.of("etcd")).compares()).isFalse();
    }
}
