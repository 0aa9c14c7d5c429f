package dev.ashlar.cli.bench;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class PayloadTest {
    @Test
    void keysOfAGroupShareATagAndALength() {
        Payload payload = new Payload(599, 24, 16, true);

        assertThat(payload.keyCount()).isEqualTo(600);
        assertThat(payload.groupOf(4))
                .containsExactly("bench/{000000000000001}0", "bench/{000000000000001}1", "bench/{000000000000001}2");
        assertThat(payload.key(599)).isEqualTo("bench/{000000000000199}2");
        assertThatIllegalArgumentException().isThrownBy(() -> new Payload(3_003, 12, 16, true));
    }

    @Test
    void keysHaveOneLengthAndMustFit() {
        Payload payload = new Payload(20_000, 24, 256, false);

        assertThat(payload.key(19_999)).isEqualTo("bench/000000000000019999");
        assertThat(payload.value(0)).hasSize(256).isNotEqualTo(payload.value(1));
        assertThatIllegalArgumentException().isThrownBy(() -> new Payload(20_000, 10, 256, false));
    }
}
