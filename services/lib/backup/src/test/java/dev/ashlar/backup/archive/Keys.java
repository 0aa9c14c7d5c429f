package dev.ashlar.backup.archive;

import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

import static org.assertj.core.api.Assertions.assertThat;

/** The keys of an archive for tests, with times in seconds after {@link #START}. */
final class Keys {
    static final long START = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    static final long DAY = 86_400;

    final SortedMap<String, ObjectName> names = new TreeMap<>();
    private Chain chain;
    private long sequence;

    static long ms(long seconds) {
        return START + seconds * 1_000;
    }

    Keys chain(String clusterId, int timeline, long start) {
        chain = new Chain(clusterId, timeline, ms(start));
        sequence = 0;
        return this;
    }

    /** Log objects of {@code step} seconds each. */
    Keys logs(long from, long to, long step) {
        for (long at = from; at < to; at += step) {
            add(new ObjectName.Log(chain, ms(at), ++sequence, ms(Math.min(to, at + step)), "0000000a"));
        }
        return this;
    }

    Keys missingLog() {
        sequence++;
        return this;
    }

    /** A base of two shards, with a retention of seven days. */
    Keys base(long from, long usable) {
        ObjectName.Base base = new ObjectName.Base(chain, ms(from), ObjectName.newId(), ms(usable), 2, 7 * DAY * 1_000);
        return add(base).add(base.checkpoint(0)).add(base.checkpoint(1));
    }

    Keys abandonedCheckpoint(long from) {
        return add(new ObjectName.Checkpoint(chain, ms(from), ObjectName.newId(), 0));
    }

    private Keys add(ObjectName name) {
        assertThat(ObjectNames.parse(name.key())).contains(name);
        names.put(name.key(), name);
        return this;
    }

    ArchiveCatalog catalog() {
        ArchiveCatalog catalog = new ArchiveCatalog();
        names.keySet().forEach(catalog::add);
        return catalog;
    }
}
