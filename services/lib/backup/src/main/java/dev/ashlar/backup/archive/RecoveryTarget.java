package dev.ashlar.backup.archive;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A time that an archive can recover, and the bases from which its replay can begin, newest first. */
public record RecoveryTarget(long timeMs, List<ObjectName.Base> bases) {
    private static final String LATEST = "latest";

    /**
     * Finds the target that a user has named.
     *
     * @param at a time with its zone, or {@value #LATEST}
     * @throws ArchiveException with the nearest usable times, when no timeline or more than one has the target
     */
    public static RecoveryTarget of(ArchiveCatalog catalog, String at, Optional<String> timelineName)
            throws ArchiveException {
        List<ArchiveTimeline> timelines = named(catalog.timelines(), timelineName);
        if (at.equals(LATEST)) {
            return latest(only(timelines, LATEST));
        }
        OptionalLong parsed = Times.parse(at);
        if (parsed.isEmpty()) {
            OptionalLong asUtc = Times.parse(at + "Z");
            throw new ArchiveException(
                    asUtc.isPresent()
                            ? at + " has no time zone: add Z for UTC, or an offset such as +01:00. " + range(timelines)
                            : "'" + at + "' is neither a time such as 2027-01-31T14:05:09Z nor " + LATEST + ". "
                                    + range(timelines));
        }
        long timeMs = parsed.getAsLong();
        // A gap in one cluster's archive must not select another cluster that ran at the same time.
        List<ArchiveTimeline> fitting =
                timelines.stream().filter(timeline -> timeline.spans(timeMs)).toList();
        if (fitting.isEmpty()) {
            throw outside(timelines, timeMs);
        }
        List<ObjectName.Base> bases = only(fitting, Times.text(timeMs)).basesFor(timeMs);
        if (bases.isEmpty()) {
            throw outside(timelines, timeMs);
        }
        return new RecoveryTarget(timeMs, bases);
    }

    public ObjectName.Base base() {
        return bases.getFirst();
    }

    /** A recovery from the first base of a target. It leaves nothing behind when it fails. */
    @FunctionalInterface
    public interface Attempt {
        void run(RecoveryTarget target) throws IOException;
    }

    /** Recovers from the newest intact base. The older bases of a chain replay to the same cut, and so to the same state. */
    public void recover(Attempt attempt, Consumer<String> warnings) throws IOException {
        List<ObjectName.Base> left = bases.stream()
                .filter(each -> each.chain().equals(base().chain()))
                .toList();
        while (true) {
            try {
                attempt.run(new RecoveryTarget(timeMs, left));
                return;
            } catch (ArchiveException.OfBase damaged) {
                left = left.subList(1, left.size());
                if (left.isEmpty()) {
                    throw damaged;
                }
                warnings.accept(damaged.getMessage() + ". The recovery starts again from the base of "
                        + Times.text(left.getFirst().usableMs()) + ", which gives the same state");
            }
        }
    }

    private static List<ArchiveTimeline> named(List<ArchiveTimeline> all, Optional<String> name)
            throws ArchiveException {
        List<ArchiveTimeline> named = all.stream()
                .filter(timeline -> name.isEmpty() || timeline.name().equals(name.get()))
                .toList();
        if (named.isEmpty()) {
            throw new ArchiveException("the archive has no timeline " + name.orElse("") + ". It has " + describe(all));
        }
        return named;
    }

    private static ArchiveTimeline only(List<ArchiveTimeline> fitting, String target) throws ArchiveException {
        if (fitting.size() > 1) {
            throw new ArchiveException.Ambiguous(
                    "several timelines have the target " + target + ": " + describe(fitting)
                            + ". Name one with --timeline",
                    fitting.stream().map(ArchiveTimeline::name).toList());
        }
        return fitting.getFirst();
    }

    private static RecoveryTarget latest(ArchiveTimeline timeline) throws ArchiveException {
        if (timeline.lacksItsEnd()) {
            throw new ArchiveException(
                    "the newest writes in the archive cannot be recovered, since an object is missing or their base is not complete. "
                            + range(List.of(timeline)));
        }
        long timeMs = timeline.periods().getLast().toMs();
        return new RecoveryTarget(timeMs, timeline.basesFor(timeMs));
    }

    private static ArchiveException outside(List<ArchiveTimeline> timelines, long timeMs) {
        List<Period> periods = periods(timelines);
        OptionalLong before = periods.stream()
                .mapToLong(Period::toMs)
                .filter(ms -> ms < timeMs)
                .max();
        OptionalLong after = periods.stream()
                .mapToLong(Period::fromMs)
                .filter(ms -> ms > timeMs)
                .min();
        String time = Times.text(timeMs);
        if (before.isPresent() && after.isPresent()) {
            return new ArchiveException(time + " is in a gap of the archive. The nearest usable times are "
                    + Times.text(before.getAsLong()) + " and " + Times.text(after.getAsLong()));
        }
        if (periods.isEmpty()) {
            return new ArchiveException(time + " cannot be recovered. " + range(timelines));
        }
        return new ArchiveException(time + (before.isPresent() ? " is after the end" : " is before the start")
                + " of the archive. The nearest usable time is " + Times.text(before.orElseGet(after::getAsLong)));
    }

    private static List<Period> periods(List<ArchiveTimeline> timelines) {
        return Period.union(timelines.stream().flatMap(timeline -> timeline.periods().stream()));
    }

    private static String range(List<ArchiveTimeline> timelines) {
        List<Period> periods = periods(timelines);
        return periods.isEmpty() ? "The archive has no usable time" : "The usable times are " + span(periods);
    }

    private static String describe(List<ArchiveTimeline> timelines) {
        return timelines.stream()
                .map(timeline -> timeline.name() + " ("
                        + (timeline.periods().isEmpty() ? "no usable time" : span(timeline.periods())) + ")")
                .collect(Collectors.joining(", "));
    }

    private static String span(List<Period> periods) {
        return "from " + Times.text(periods.getFirst().fromMs()) + " to "
                + Times.text(periods.getLast().toMs());
    }
}
