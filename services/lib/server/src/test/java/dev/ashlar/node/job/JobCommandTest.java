package dev.ashlar.node.job;

import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JobCommandTest {
    /** Manifests of earlier versions run these commands with the image that they roll out. */
    @Test
    void jobsOfEarlierManifestsSucceed() {
        for (String command : new String[] {"gate", "watch", "verify"}) {
            assertThat(JobCommand.isAsked(command, "store")).isTrue();
            assertThat(JobCommand.run(new String[] {command, "store"}, Map.of()))
                    .isZero();
        }
    }

    @Test
    void aServiceIsStartedWithoutArguments() {
        assertThat(JobCommand.isAsked()).isFalse();
        assertThat(JobCommand.isAsked("recover", "/data")).isFalse();
        assertThat(JobCommand.run(new String[] {"backup"}, Map.of())).isEqualTo(2);
    }
}
