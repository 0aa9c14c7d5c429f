package dev.ashlar.acceptance.manifests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The alerts, tested with Prometheus' own {@code promtool}: the variable {@code PROMTOOL}, or the program on the PATH.
 */
class AlertsTest {
    private static final String TOOL = System.getenv().getOrDefault("PROMTOOL", "promtool");

    @TempDir
    Path directory;

    /**
     * Metrics of three stores about shard 1, one value a minute: 1 means that the store knows a leader, 0 that it does
     * not; stale: its scrapes fail from this moment on.
     */
    @ParameterizedTest
    @CsvSource({
        "one store lags,           0x9,     1x9,     1x9,     0",
        "one lags and one is down, 0x9,     1x9,     1 stale, 0",
        "two stores are down,      1 1 0x7, 1 stale, 1 stale, 1",
        "all stores are down,      1 stale, 1 stale, 1 stale, 1",
        "a majority is cut off,    0x9,     0x9,     0x9,     1",
    })
    void shardWithoutLeader(String scenario, String first, String second, String third, int alerts) throws Exception {
        assertFires("AshlarShardWithoutLeader", alerts, "1m", "9m", """
              - {series: 'ashlar_shards{namespace="n", pod="coordinator-0"}', values: '1x9'}
              - {series: 'ashlar_shard_has_leader{namespace="n", pod="store-0", shard="1"}', values: '%s'}
              - {series: 'ashlar_shard_has_leader{namespace="n", pod="store-1", shard="1"}', values: '%s'}
              - {series: 'ashlar_shard_has_leader{namespace="n", pod="store-2", shard="1"}', values: '%s'}
            """.formatted(first, second, third));
    }

    /** Regression: there was no alert when no backup had ever succeeded. */
    @Test
    void backupThatNeverSucceededIsOld() throws Exception {
        String created = "  - {series: 'kube_cronjob_created{namespace=\"n\", cronjob=\"backup\"}', values: '0x200'}\n";
        assertFires("AshlarBackupOld", 0, "30m", "47h", created);
        assertFires("AshlarBackupOld", 1, "30m", "50h", created);
        assertFires("AshlarBackupOld", 0, "30m", "50h", created + """
              - {series: 'kube_cronjob_status_last_successful_time{namespace="n", cronjob="backup"}', values: '90000x200'}
            """);
    }

    /** Series with the value 0 must not hide the one with the value 1. */
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "1, 0, 1", "0, 1, 1"})
    void diskThatHangs(int store, int coordinator, int alerts) throws Exception {
        assertFires("AshlarDiskSlow", alerts, "1m", "5m", """
              - {series: 'ashlar_alarm{namespace="n", pod="store-0", name="disk_slow"}', values: '%dx9'}
              - {series: 'ashlar_alarm{namespace="n", pod="store-1", name="disk_slow"}', values: '0x9'}
              - {series: 'ashlar_coordinator_disk_slow{namespace="n", pod="coordinator-0"}', values: '%dx9'}
            """.formatted(store, coordinator));
    }

    private void assertFires(String alert, int count, String interval, String at, String series) throws Exception {
        ObjectMapper yaml = new ObjectMapper(new YAMLFactory());
        Path alerts = ManifestDriftTest.repositoryRoot().resolve("gitops/components/monitoring/alerts.yaml");
        yaml.writeValue(
                directory.resolve("rules.yaml").toFile(),
                yaml.readTree(alerts.toFile()).path("spec"));
        Files.writeString(directory.resolve("test.yaml"), """
            rule_files: [rules.yaml]
            evaluation_interval: %1$s
            tests:
              - interval: %1$s
                input_series:
            %2$s
                promql_expr_test:
                  - expr: count(ALERTS{alertname="%3$s", alertstate="firing"}) or vector(0)
                    eval_time: %4$s
                    exp_samples: [{labels: '{}', value: %5$d}]
            """.formatted(
                        interval, series.indent(4).stripTrailing(), alert, at, count));
        Process process;
        try {
            process = new ProcessBuilder(TOOL, "test", "rules", "test.yaml")
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException missing) {
            System.err.println("SKIPPED AlertsTest: no promtool (set PROMTOOL, or apt-get install prometheus)");
            Assumptions.abort("no promtool");
            return;
        }
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
    }
}
