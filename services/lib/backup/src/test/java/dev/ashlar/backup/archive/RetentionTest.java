package dev.ashlar.backup.archive;

import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RetentionTest {
    private static final long DAY = Keys.DAY;
    private static final long HOUR = 3_600;

    private final Keys keys = new Keys();

    /** A chain with a base at the start of each day. */
    private void days(String clusterId, int timeline, long first, long end) {
        keys.chain(clusterId, timeline, first * DAY).logs(first * DAY, end * DAY, HOUR);
        for (long day = first; day < end; day++) {
            keys.base(day * DAY, day * DAY + 60);
        }
    }

    private List<ObjectName> deleteExpired() {
        Retention retention = new Retention(keys.catalog());
        List<ObjectName> expired =
                keys.names.values().stream().filter(retention::isExpired).toList();
        keys.names.values().removeAll(expired);
        return expired;
    }

    @Test
    void theWindowIsSevenDaysAndDeletionLagsADayBehindIt() throws ArchiveException {
        days("a", 1, 0, 12);
        List<String> listed = Listing.of(keys.catalog());

        deleteExpired();

        assertThat(Listing.of(keys.catalog()))
                .isEqualTo(listed)
                .last()
                .asString()
                .contains("2027-01-06T00:00:00.000Z", "7d0h");
        assertThat(RecoveryTarget.of(keys.catalog(), "2027-01-06T00:00:00Z", Optional.empty())
                        .base()
                        .fromMs())
                .isEqualTo(Keys.ms(4 * DAY));
        assertThat(keys.catalog().timelines().getFirst().lastChain().periods())
                .containsExactly(new Period(Keys.ms(3 * DAY + 60), Keys.ms(12 * DAY)));
        assertThat(deleteExpired()).isEmpty();
    }

    @Test
    void theOnlyBaseStaysHoweverOldItIs() {
        keys.chain("a", 1, 0).base(0, 60).logs(0, 30 * DAY, HOUR);

        assertThat(deleteExpired()).isEmpty();
    }

    @Test
    void marksWithoutABaseExpireNothing() {
        days("a", 1, 0, 2);
        keys.chain("a", 1, 3 * DAY).logs(3 * DAY, 30 * DAY, HOUR);

        assertThat(deleteExpired()).isEmpty();
    }

    @Test
    void theLastTimelineOfAFormerClusterStaysAndItsEarlierOnesExpire() {
        days("former", 1, 0, 2);
        days("former", 2, 2, 4);
        days("current", 1, 20, 21);

        deleteExpired();

        assertThat(keys.catalog().timelines())
                .extracting(ArchiveTimeline::name)
                .containsExactly("former-2", "current-1");
        assertThat(keys.catalog().timelines().getFirst().periods())
                .containsExactly(new Period(Keys.ms(2 * DAY + 60), Keys.ms(4 * DAY)));
    }

    @Test
    void checkpointsWithoutAManifestExpireAfterADay() {
        days("a", 1, 0, 3);
        keys.abandonedCheckpoint(DAY).abandonedCheckpoint(2 * DAY + HOUR);

        assertThat(deleteExpired())
                .singleElement()
                .isInstanceOfSatisfying(ObjectName.Checkpoint.class, checkpoint -> assertThat(checkpoint.fromMs())
                        .isEqualTo(Keys.ms(DAY)));
    }
}
