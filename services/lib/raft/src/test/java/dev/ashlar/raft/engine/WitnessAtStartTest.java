package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.raft.wire.Entry;

import static org.assertj.core.api.Assertions.assertThat;

/** A replica whose state cannot be opened stores new entries up to the limit of docs/limits.md. */
class WitnessAtStartTest extends SimScenarioTest {
    private static final int LIMIT = 64;

    @ParameterizedTest
    @ValueSource(ints = {0, 30, 55, 62, 200, 220, 240})
    void earlierEntriesDoNotUseUpTheLimit(int earlier) {
        start(3);
        write(earlier);
        restartAsWitness(c);
        b.kill();

        write(100);

        assertThat(cluster.acknowledgedCount() - earlier).isBetween(LIMIT, LIMIT + 2);
    }

    @Test
    void restartsDoNotLetTheLogGrowWithoutLimit() {
        start(3);
        b.kill();

        for (int restart = 0; restart < 7; restart++) {
            restartAsWitness(c);
            write(LIMIT);
        }

        assertThat(cluster.acknowledgedCount()).isBetween(2 * LIMIT, 4 * LIMIT);
    }

    @Test
    void restartsDoNotLetTheEntriesGrowWithoutLimit() {
        start(3);
        Entry earlier = c.group(0).entry(1);
        Witness witness = new Witness(0, c.engine(), cluster.timing, earlier.getIndex());
        for (int i = 1; i < 524_288; i++) {
            witness.skipped(earlier);
        }
        assertThat(witness.isFull()).isFalse();

        witness.skipped(earlier);

        assertThat(witness.isFull()).isTrue();
    }

    /** Ends at the first write that waits: queued commands would make an entry larger than a simulated segment. */
    private void write(int entries) {
        int before = cluster.acknowledgedCount();
        for (int i = 0; i < entries && cluster.acknowledgedCount() >= before + i; i++) {
            cluster.submit(0, (int) (cluster.logTargetBytes / LIMIT));
            cluster.world.runFor(SECOND / 2);
        }
    }

    private void restartAsWitness(SimNode node) {
        node.kill();
        node.startsDamaged = true;
        node.start();
        cluster.world.runFor(3 * SECOND);
    }
}
