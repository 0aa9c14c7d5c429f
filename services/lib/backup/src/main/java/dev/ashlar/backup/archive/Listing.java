package dev.ashlar.backup.archive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The output of {@code recover --list}: a row for each period and each gap of every timeline. */
public final class Listing {
    private static final String ROW = "%-12s %-12s %-25s %-25s %s";

    private Listing() {}

    public static List<String> of(ArchiveCatalog catalog) {
        List<String> lines = new ArrayList<>(List.of(ROW.formatted("TIMELINE", "STATE", "FROM", "TO", "LENGTH")));
        for (ArchiveTimeline timeline : catalog.timelines()) {
            long endMs = Math.max(
                    timeline.windowStartMs(),
                    timeline.chains().getFirst().chain().startMs());
            for (Period period : timeline.periods()) {
                if (!period.equals(timeline.periods().getFirst())) {
                    lines.add(row(timeline, "gap", endMs, period.fromMs()));
                }
                lines.add(row(timeline, "recoverable", period.fromMs(), period.toMs()));
                endMs = period.toMs();
            }
            if (timeline.lastChain().endMs() > endMs) {
                lines.add(
                        row(timeline, "incomplete", endMs, timeline.lastChain().endMs()));
            }
        }
        return lines;
    }

    private static String row(ArchiveTimeline timeline, String state, long fromMs, long toMs) {
        return ROW.formatted(
                timeline.name(), state, Times.text(fromMs), Times.text(toMs), length(Duration.ofMillis(toMs - fromMs)));
    }

    private static String length(Duration length) {
        if (length.toMinutes() == 0) {
            return String.format(Locale.ROOT, "%.1fs", length.toMillis() / 1e3);
        }
        if (length.toHours() == 0) {
            return length.toMinutes() + "m" + length.toSecondsPart() + "s";
        }
        return length.toDays() == 0
                ? length.toHours() + "h" + length.toMinutesPart() + "m"
                : length.toDays() + "d" + length.toHoursPart() + "h";
    }
}
