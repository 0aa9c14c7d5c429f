package dev.ashlar.coordinator.rollout;

import java.time.Instant;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class BackupScheduleTest {
    private static final Instant TUESDAY = Instant.parse("2027-01-05T03:05:10Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            * * * * *                    | UTC           | 2027-01-05T03:11:00Z
            */15 * * * *                 | UTC           | 2027-01-05T03:30:00Z
            5,35 * * * *                 | UTC           | 2027-01-05T04:05:00Z
            0 */6 * * *                  | UTC           | 2027-01-05T08:00:00Z
            */60 */24 * * *              | UTC           | 2027-01-06T02:00:00Z
            30  2 ? * *                  | UTC           | 2027-01-06T04:30:00Z
            */5 8-17 * * *               | UTC           | 2027-01-05T08:05:00Z
            0 3 */2 * *                  | UTC           | 2027-01-07T05:00:00Z
            0 3 * * MON-FRI              | UTC           | 2027-01-06T05:00:00Z
            0 3 ? * sun-tue              | UTC           | 2027-01-10T05:00:00Z
            0 3 1,15 * *                 | UTC           | 2027-01-15T05:00:00Z
            0 3 15 * 4                   | UTC           | 2027-01-07T05:00:00Z
            0 3 1 */3 *                  | UTC           | 2027-04-01T05:00:00Z
            0 3 29 feb *                 | UTC           | 2028-02-29T05:00:00Z
            @hourly                      | UTC           | 2027-01-05T05:00:00Z
            @daily                       | UTC           | 2027-01-06T02:00:00Z
            @midnight                    | UTC           | 2027-01-06T02:00:00Z
            @weekly                      | UTC           | 2027-01-10T02:00:00Z
            @monthly                     | UTC           | 2027-02-01T02:00:00Z
            @yearly                      | UTC           | 2028-01-01T02:00:00Z
            @annually                    | UTC           | 2028-01-01T02:00:00Z
            @every 1h30m                 | ''            | 2027-01-05T06:05:10Z
            30 2 * * *                   | Europe/Berlin | 2027-01-06T03:30:00Z
            CRON_TZ=Asia/Tokyo 0 3 * * * | ''            | 2027-01-05T20:00:00Z
            30 2 * * *                   | ''            | 2027-01-06T05:00:00Z
            0 3 * * 1-5                  | ''            | 2027-01-06T05:00:00Z
            """)
    void theDeadlineIsTheNextRunAndItsDelay(String schedule, String timeZone, Instant deadline) {
        assertThat(BackupSchedule.deadline(schedule, timeZone, TUESDAY)).isEqualTo(deadline);
    }

    @Test
    void aRunThatDaylightSavingTimeSkipsIsNotAwaited() {
        assertThat(BackupSchedule.deadline("30 2 * * *", "Europe/Berlin", Instant.parse("2027-03-27T01:35:00Z")))
                .isEqualTo(Instant.parse("2027-03-29T02:30:00Z"));
    }
}
