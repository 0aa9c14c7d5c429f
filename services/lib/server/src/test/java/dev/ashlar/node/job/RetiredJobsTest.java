package dev.ashlar.node.job;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RetiredJobsTest {
    /** Manifests of earlier versions run these commands with the image that they roll out. */
    @Test
    void jobsOfEarlierManifestsSucceed() {
        for (String command : new String[] {"gate", "watch", "verify"}) {
            assertThat(RetiredJobs.isAsked(command, "store")).isTrue();
            assertThat(RetiredJobs.run(command, "store")).isZero();
        }
    }

    @Test
    void aServiceIsStartedWithoutArguments() {
        assertThat(RetiredJobs.isAsked()).isFalse();
        assertThat(RetiredJobs.isAsked("recover", "/data")).isFalse();
    }
}
