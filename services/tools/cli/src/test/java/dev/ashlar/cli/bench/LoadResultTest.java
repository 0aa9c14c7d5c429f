package dev.ashlar.cli.bench;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LoadResultTest {
    @Test
    void theTableLinesUpAndNamesEveryError() {
        Counts counts = new Counts();
        counts.succeeded(1_234_567);
        counts.succeeded(39_900_000);
        counts.failed(Failure.ofStatus(503));
        counts.attemptFailed();
        LoadResult result = new LoadResult(
                Workload.PUT, 16, 0.001, counts, new ProcessStat(0.002, 0), new ProcessStat(0.001, 3 << 20));

        assertThat(LoadResult.table("etcd-grpc", List.of(result)).lines())
                .containsExactly(
                        "| target    | workload | clients | ops/s | p50 ms | p99 ms | p99.9 ms | max ms |"
                                + " server CPU s/10k | client CPU s/10k | RSS MiB |                         errors |",
                        "|:----------|---------:|--------:|------:|-------:|-------:|---------:|-------:|"
                                + "-----------------:|-----------------:|--------:|-------------------------------:|",
                        "| etcd-grpc |      put |      16 | 2,000 |   1.23 |   39.9 |     39.9 |   39.9 |"
                                + "            5.000 |           10.000 |       3 | 1× failed attempt, 1× http 503 |");
    }
}
