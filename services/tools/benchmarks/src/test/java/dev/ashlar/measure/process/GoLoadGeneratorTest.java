package dev.ashlar.measure.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.bench.http.HttpProbe;

import static org.assertj.core.api.Assertions.assertThat;

/** The Go program against a real etcd. */
@Tag("slow")
class GoLoadGeneratorTest {
    @Test
    @Timeout(900)
    void fillsEveryKeyKeepsItsRateAndCountsEvents(@TempDir Path dir) throws IOException, InterruptedException {
        Assumptions.assumeTrue(EtcdBinary.find().isPresent(), "no etcd: set ETCD");
        Assumptions.assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "go"))),
                "no go on the PATH");
        GoLoadGenerator generator =
                new GoLoadGenerator(GoLoadGenerator.build(Path.of("../../.."), dir), 1_234, 24, 256);

        try (EtcdCluster etcd = EtcdCluster.start(EtcdBinary.require(), dir, 1, 24_994)) {
            generator.fill(etcd, etcd.members());
            HttpProbe.Answer count = HttpProbe.post(
                    "http://127.0.0.1:" + etcd.members().getFirst().getPort() + "/v3/kv/range",
                    "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"count_only\":true}");
            Result paced = generator.run(new GoLoadGenerator.Job(etcd, etcd.members(), "churn", 4, 10), 0, 3);
            Result watched = generator.run(new GoLoadGenerator.Job(etcd, etcd.members(), "watch", 6, 0), 1, 2);

            assertThat(count.body()).contains("\"count\":\"1234\"");
            assertThat(paced.operations()).isEqualTo(30);
            assertThat(watched.operations()).isPositive();
            assertThat(paced.failed() + watched.failed()).isZero();
        }
    }
}
