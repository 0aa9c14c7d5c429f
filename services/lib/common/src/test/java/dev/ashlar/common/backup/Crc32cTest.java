package dev.ashlar.common.backup;

import java.util.Arrays;
import java.util.Random;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class Crc32cTest {
    @Test
    void theConcatenationOfTwoBlocksHasTheCrcOfTheWhole() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            byte[] whole = new byte[random.nextInt(1 << random.nextInt(20))];
            random.nextBytes(whole);
            int split = random.nextInt(whole.length + 1);
            byte[] second = Arrays.copyOfRange(whole, split, whole.length);

            int crc = Crc32c.concatenated(Crc32c.of(whole, split), Crc32c.of(second, second.length), second.length);

            assertThat(crc).as("%d + %d bytes", split, second.length).isEqualTo(Crc32c.of(whole, whole.length));
        }
    }
}
