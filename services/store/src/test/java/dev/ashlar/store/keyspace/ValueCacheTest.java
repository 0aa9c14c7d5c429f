package dev.ashlar.store.keyspace;

import java.util.Arrays;
import java.util.Random;

import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.proto.KeyVersion;
import dev.ashlar.mvcc.CachedChanges;

import static org.assertj.core.api.Assertions.assertThat;

class ValueCacheTest {
    private static final int REVISIONS = 400;

    private final ValueCache cache = new ValueCache(2L * ValueCache.SLAB_BYTES);
    private final CachedChanges view = cache.of(1, 0, REVISIONS);

    @Test
    void aRowIsAdmittedAtItsSecondReadForItsOwnKeyspaceAndEpoch() {
        assertThat(read(view, 5)).isFalse();
        assertThat(read(view, 5)).isFalse();

        assertThat(read(view, 5)).isTrue();
        assertThat(read(cache.of(1, 1, REVISIONS), 5)).isFalse();
        assertThat(read(cache.of(2, 0, REVISIONS), 5)).isFalse();
    }

    @Test
    void concurrentReadersGetTheirOwnRowsWhileSlabsAreReused() {
        long hits = Arrays.stream(new Random(1).ints(10_000, 1, REVISIONS).toArray())
                .parallel()
                .filter(revision -> read(view, revision))
                .count();

        assertThat(hits).as("at most half of the rows fit").isBetween(1_000L, 6_000L);
    }

    @Test
    void aViewThatWasOpenedAroundARewriteHasNoCache() {
        CacheEpoch epoch = new CacheEpoch();
        epoch.use(cache);
        Object database = new Object();
        long before = epoch.stamp();

        epoch.beginRewrite();
        long during = epoch.stamp();
        assertThat(epoch.of(during, database, 0, 1)).isSameAs(CachedChanges.NONE);
        epoch.endWrite();

        assertThat(epoch.of(before, database, 0, 1)).isSameAs(CachedChanges.NONE);
        assertThat(epoch.of(during, database, 0, 1)).isSameAs(CachedChanges.NONE);
        assertThat(epoch.of(epoch.stamp(), database, 0, 1)).isNotSameAs(CachedChanges.NONE);
    }

    /** Reads as a list does, checks the row, and returns whether it was cached. */
    private static boolean read(CachedChanges changes, int revision) {
        byte[] row = new byte[12_000 + revision];
        Arrays.fill(row, (byte) revision);
        KeyVersion version = KeyVersion.newBuilder()
                .setModRevision(revision)
                .setBytes(row.length)
                .build();
        byte[] copy = new byte[row.length];
        if (!changes.copy(version, copy, 0)) {
            changes.offer(version, row, 0);
            return false;
        }
        assertThat(Arrays.mismatch(copy, row)).isEqualTo(-1);
        return true;
    }
}
