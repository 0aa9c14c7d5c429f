package dev.ashlar.coordinator.rollout;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.cluster.BackupStatus;

import static org.assertj.core.api.Assertions.assertThat;

class BackupsTest {
    private static final Instant NOW = Instant.parse("2027-01-10T12:00:00Z");

    private ApiServerStub api;

    @BeforeEach
    void start(@TempDir Path account) throws Exception {
        api = new ApiServerStub(account, "127.0.0.1");
    }

    @AfterEach
    void stop() {
        api.close();
    }

    /** Times are in hours ago, and a Job is OWNER:CONDITION:TIME. A running Job hides no failure: argoproj/argo-cd#24429. */
    @ParameterizedTest
    @CsvSource({
        "99, 25, cron:Complete:25,              ''",
        "99, 27, cron:Running:3,                backup_overdue",
        "1,    , other:Failed:0,                ''",
        "27,   , other:Complete:1,              backup_overdue",
        "1,    , cron:Failed:0,                 backup_failed",
        "99, 5,  cron:Failed:2 cron:Running:1,  backup_failed",
        "99, 5,  cron:Complete:1 cron:Failed:2, ''",
        "99, 1,  cron:Failed:2,                 ''",
        "99, 30, cron:Failed:6,                 backup_failed backup_overdue"
    })
    void warnsOfAFailedOrOverdueBackup(int created, Integer succeeded, String jobs, String codes) throws Exception {
        api.others.put("backup", cronJob(created, succeeded));
        api.others.put(
                "jobs",
                "{\"items\": "
                        + Stream.of(jobs.split(" ")).map(BackupsTest::job).toList() + "}");

        Backups backups = Backups.read(api.resources, NOW);

        assertThat(backups.warnings().stream()
                        .map(text -> text.replaceFirst(":.*", ""))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(codes);
        assertThat(backups.status())
                .isEqualTo(new BackupStatus(
                        ago(created).toEpochMilli(),
                        succeeded == null ? 0 : ago(succeeded).toEpochMilli()));
    }

    @Test
    void aSuspendedCronJobIsNamedAsTheCause() throws Exception {
        api.others.put("backup", cronJob(99, 30).replace("false", "true"));

        assertThat(Backups.read(api.resources, NOW).warnings())
                .singleElement()
                .asString()
                .contains("suspended");
    }

    @Test
    void aMissingCronJobIsNoFaultButAMissingRightIs() throws Exception {
        api.readStatus = 404;
        assertThat(Backups.read(api.resources, NOW)).isEqualTo(Backups.NONE);

        api.readStatus = 403;
        assertThat(Backups.read(api.resources, NOW).warnings())
                .singleElement()
                .asString()
                .contains("backup_unknown", "Role");
    }

    @Test
    void theListOfJobsHasALimit() throws Exception {
        api.others.put("backup", cronJob(1, 1));
        api.others.put("jobs", "{\"metadata\": {\"continue\": \"more\"}}");

        assertThat(Backups.read(api.resources, NOW).warnings())
                .singleElement()
                .asString()
                .contains("more than 1000 Jobs");
    }

    /** The last success is on a Tuesday, or a Friday, and now is Sunday. */
    @ParameterizedTest
    @CsvSource({"128, true", "56, false"})
    void aScheduleOfWeekdaysIsOverdueAfterAMissedDayButNotOverTheWeekend(int succeeded, boolean overdue)
            throws Exception {
        api.others.put("backup", cronJob(999, succeeded).replace("30 2 * * *", "0 3 * * 1-5"));

        assertThat(Backups.read(api.resources, NOW).warnings()).hasSize(overdue ? 1 : 0);
    }

    @Test
    void theTimeZoneOfTheCronJobCounts() throws Exception {
        api.others.put("backup", cronJob(99, 20).replace("\"suspend", "\"timeZone\": \"Asia/Tokyo\", \"suspend"));

        assertThat(Backups.read(api.resources, NOW).warnings())
                .singleElement()
                .asString()
                .startsWith("backup_overdue");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 3 31 2 *", "@every 1.5h", "TZ=Nowhere 0 3 * * *", ""})
    void aScheduleWithoutANextRunIsReported(String schedule) throws Exception {
        api.others.put("backup", cronJob(99, 1).replace("30 2 * * *", schedule));

        Backups backups = Backups.read(api.resources, NOW);

        assertThat(backups.warnings()).singleElement().asString().startsWith("backup_unknown: the schedule");
        assertThat(backups.status()).isNotEqualTo(BackupStatus.NONE);
    }

    private static String cronJob(int created, Integer succeeded) {
        return """
                {"metadata": {"uid": "cron", "creationTimestamp": "%s"},
                 "spec": {"schedule": "30 2 * * *", "suspend": false}, "status": {"lastSuccessfulTime": %s}}
                """.formatted(ago(created), succeeded == null ? null : "\"" + ago(succeeded) + "\"");
    }

    private static String job(String text) {
        String[] fields = text.split(":", -1);
        Instant time = ago(Integer.parseInt(fields[2]));
        return """
                {"metadata": {"ownerReferences": [{"uid": "%s"}], "creationTimestamp": "%s"},
                 "status": {"conditions": [{"type": "%s", "status": "True", "lastTransitionTime": "%s"}]}}
                """.formatted(fields[0], time, fields[1], time);
    }

    private static Instant ago(int hours) {
        return NOW.minus(Duration.ofHours(hours));
    }
}
