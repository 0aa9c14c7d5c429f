package dev.ashlar.acceptance.commits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.ashlar.acceptance.cluster.SharedCluster;

/** The verdict on the pages of this build. {@code LastReleaseTest} has those of the last release. */
class CanaryPagesTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    @Test
    void theVerdictFindsItsSeries() {
        CanaryPages.check(SHARED.cluster(), "");
    }
}
