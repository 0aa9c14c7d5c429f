package dev.ashlar.raft.engine;

import java.util.Set;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A's disk hangs while C is cut off, so A stops sending to C. Regression: if C could not campaign, it sent nothing
 * either, and nothing was committed although B and C were a majority.
 */
class StalledLeaderTest extends SimScenarioTest {
    @Test
    void aFollowerEndsTheSilence() {
        start(3);

        hangAWhileCIsCutOff();

        assertWrites(15);
    }

    @Test
    void aWitnessEndsTheSilence() {
        start(3);
        c.state(0).damage();

        hangAWhileCIsCutOff();

        assertWrites(15);
    }

    @Test
    void aVoterWhoseApplyThreadHangsEndsTheSilence() {
        start(3);
        cluster.heavyEvery = 1;
        c.applyThread().hangs(true);
        cluster.submit(0);
        cluster.world.runFor(120 * SECOND);
        assertThat(c.group(0).applier().hangs()).as("setup").isTrue();

        hangAWhileCIsCutOff();

        assertWrites(15);
    }

    private void hangAWhileCIsCutOff() {
        assertWrites(1);
        cluster.world.isolate(a.id, Set.of(c.id));
        a.diskHangs();
        cluster.submit(0);
        cluster.world.runFor(6 * SECOND);
        cluster.world.heal();
    }
}
