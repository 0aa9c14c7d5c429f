package dev.ashlar.common.cluster;

import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RegisterResponseTest {
    /** Otherwise a store might mistake its disk for an old copy, and lock away the only replica of a shard. */
    @Test
    void aResponseWithoutSoleVotersSaysNothingAboutTheDisk() {
        RegisterResponse response = new RegisterResponse("cluster", 9, 3, 1_000, 8, 40, null);

        assertThat(response).isEqualTo(new RegisterResponse("cluster", 9, 3, 1_000));
        assertThat(new RegisterResponse("cluster", 9, 3, 1_000, 8, 40, Map.of()).incarnationBefore())
                .isEqualTo(8);
    }
}
