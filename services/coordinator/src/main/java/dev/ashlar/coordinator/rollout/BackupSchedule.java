package dev.ashlar.coordinator.rollout;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.cronutils.model.definition.CronDefinition;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;

/** The time by which the schedule of a CronJob must have produced a backup. */
final class BackupSchedule {
    private static final long DELAY_S_MIN = 300;

    /** Covers a slow backup on the day that daylight saving time ends. */
    private static final long DELAY_S_MAX = 7_200;

    /** Kubernetes refuses a time zone in the schedule of a new CronJob, but still runs an old one that has it. */
    private static final Pattern ZONE_PREFIX = Pattern.compile("(?:CRON_)?TZ=(\\S+)\\s+(.*)");

    private static final String EVERY = "@every ";

    /** A start, perhaps an end, and a step. */
    private static final Pattern STEP = Pattern.compile("(\\*|\\w+)(?:-\\w+)?/(\\d+)");

    /** The first and the last value of each field. */
    private static final int[] FIRST = {0, 0, 1, 1, 0};

    private static final int[] LAST = {59, 23, 31, 12, 6};

    private static final CronDefinition KUBERNETES = CronDefinitionBuilder.defineCron()
            .withMinutes()
            .and()
            .withHours()
            .and()
            .withDayOfMonth()
            .and()
            .withMonth()
            .and()
            .withDayOfWeek()
            .withValidRange(0, 6)
            .withMondayDoWValue(1)
            .and()
            .withSupportedNicknameHourly()
            .withSupportedNicknameDaily()
            .withSupportedNicknameMidnight()
            .withSupportedNicknameWeekly()
            .withSupportedNicknameMonthly()
            .withSupportedNicknameYearly()
            .withSupportedNicknameAnnually()
            .instance();

    private BackupSchedule() {}

    /**
     * Returns the first run after {@code since}, plus the delay that a backup may have.
     *
     * @param timeZone empty if the CronJob names none. It then runs in the zone of the kube-controller-manager, which
     *     the API does not show, so the zone with the latest deadline counts
     * @throws IllegalArgumentException if the schedule is malformed, or never runs
     * @throws DateTimeException if the time zone or the duration of {@code @every} is not understood
     */
    static Instant deadline(String schedule, String timeZone, Instant since) {
        Matcher prefixed = ZONE_PREFIX.matcher(schedule.strip());
        if (prefixed.matches()) {
            return deadline(prefixed.group(2), prefixed.group(1), since);
        }
        UnaryOperator<ZonedDateTime> next = nextRun(schedule.strip());
        Stream<ZoneId> zones = timeZone.isEmpty()
                ? IntStream.rangeClosed(-12 * 4, 14 * 4).mapToObj(quarters -> ZoneOffset.ofTotalSeconds(quarters * 900))
                : Stream.of(ZoneId.of(timeZone));
        return zones.map(zone -> {
                    ZonedDateTime run = next.apply(since.atZone(zone));
                    long intervalS = Duration.between(run, next.apply(run)).toSeconds();
                    return run.toInstant().plusSeconds(Math.clamp(intervalS, DELAY_S_MIN, DELAY_S_MAX));
                })
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static UnaryOperator<ZonedDateTime> nextRun(String schedule) {
        if (schedule.startsWith(EVERY)) {
            Duration interval = Duration.parse("PT" + schedule.substring(EVERY.length()));
            return time -> time.plus(interval);
        }
        ExecutionTime runs = ExecutionTime.forCron(new CronParser(KUBERNETES).parse(normalized(schedule)));
        return time -> runs.nextExecution(time).orElseThrow(() -> new IllegalArgumentException("it never runs"));
    }

    /**
     * Rewrites what only Kubernetes accepts: '?' for '*' in every field, and a step beyond the last value of its field,
     * such as 24 hours, which selects only the start.
     */
    private static String normalized(String schedule) {
        String[] fields = schedule.replace('?', '*').split("\\s+", -1);
        for (int i = 0; i < Math.min(fields.length, LAST.length); i++) {
            int last = LAST[i];
            String first = Integer.toString(FIRST[i]);
            fields[i] = STEP.matcher(fields[i])
                    .replaceAll(step -> Integer.parseInt(step.group(2)) > last
                            ? step.group(1).replace("*", first)
                            : "$0");
        }
        return String.join(" ", fields);
    }
}
