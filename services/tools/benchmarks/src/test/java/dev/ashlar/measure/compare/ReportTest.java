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
        report.add(PUT, "native", new Result(1, 1, 3_000, 0, 1_000_000, 0.3), 100 << 20);
        report.add(PUT, "native", new Result(1, 1, 5_000, 2, 3_000_000, 0.5), 90 << 20);
        report.add(PUT, "etcd", new Result(1, 1, 2_000, 0, 8_000_000, 0.8), 50 << 20);

        assertThat(report.ratios()).isEqualTo("""
                | workload, clients | etcd, ops/s | native ops/s |   p99 |   CPU |
                |:------------------|------------:|-------------:|------:|------:|
                | put, 16           |       2,000 |        2.00× | 0.25× | 0.25× |
                """);
        assertThat(report.memory()).endsWith("in MiB: native 100, etcd 50.\n");
        assertThat(report.failed()).isEqualTo(2);
    }

    @Test
    void eachRatioStandsBesideTheDocumentedOne() {
        report.add(PUT, "native", new Result(1, 1, 1_000, 0, 1, 1), 0);
        report.add(PUT, "etcd", new Result(1, 1, 1_000, 0, 1, 1), 0);
        String documented = report.ratios();

        report.add(PUT, "native", new Result(1, 1, 1_000, 0, 1, 9), 0);

        assertThat(DocumentedRatios.beside(report.ratios(), documented)).contains("| 5.00× (1.00×) |");
        assertThat(DocumentedRatios.beside(report.ratios(), documented.replace("native", "jvm")))
                .contains("| 5.00× |");
    }

    @Test
    void thePictureHasBarsInProportion() {
        report.add(PUT, "native", new Result(1, 1, 4_000, 0, 1, 1), 0);
        report.add(PUT, "etcd", new Result(1, 1, 1_000, 0, 1, 0.5), 0);

        assertThat(report.picture())
                .containsPattern("width=\"260\"[^\n]*>400<")
                .containsPattern("width=\"65\"[^\n]*>100<")
                .containsPattern("width=\"130\"[^\n]*>50<");
    }

    @Test
    void theFirstOfEtcdsTargetsIsTheBaseline() {
        Report two = new Report(List.of("etcd-grpc-leader", "etcd-json"));
        two.add(PUT, "etcd-grpc-leader", new Result(1, 1, 2_000, 0, 1, 1), 0);
        two.add(PUT, "etcd-json", new Result(1, 1, 1_000, 0, 1, 1), 0);

        assertThat(two.ratios()).contains("etcd-grpc-leader, ops/s | etcd-json ops/s", "0.50×");
    }

    @Test
    void nothingIsComparedWithoutBothSides() {
        assertThat(report.compares()).isTrue();
        assertThat(new Report(List.of("native", "jvm")).compares()).isFalse();
        assertThat(new Report(List.of("etcd")).compares()).isFalse();
    }
}
