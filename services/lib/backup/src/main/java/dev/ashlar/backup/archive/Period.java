package dev.ashlar.backup.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The targets from one time to another, both included. */
public record Period(long fromMs, long toMs) {
    public boolean contains(long ms) {
        return fromMs <= ms && ms <= toMs;
    }

    /** The same targets as the fewest periods, in order. */
    static List<Period> union(Stream<Period> periods) {
        List<Period> joined = new ArrayList<>();
        for (Period next :
                periods.sorted(Comparator.comparingLong(Period::fromMs)).toList()) {
            if (!joined.isEmpty() && next.fromMs <= joined.getLast().toMs) {
                Period last = joined.removeLast();
                joined.add(new Period(last.fromMs, Math.max(last.toMs, next.toMs)));
            } else {
                joined.add(next);
            }
        }
        return joined;
    }

    /** The part from a time on, if there is one. */
    Stream<Period> since(long ms) {
        return toMs < ms ? Stream.empty() : Stream.of(new Period(Math.max(fromMs, ms), toMs));
    }
}
