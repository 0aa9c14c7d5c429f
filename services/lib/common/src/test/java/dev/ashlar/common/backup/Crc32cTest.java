package dev.ashlar.common.backup;

import java.util.Arrays;
import java.util.Random;
import java.util.zip.CRC32C;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class Crc32cTest {
    /** The lengths end at every byte of the ring, which has 4 KiB. */
    @Test
    void foldingGivesTheCrcOfTheJdk() {
        byte[] bytes = new byte[SnapshotRecords.PAYLOAD_BYTES_MAX];
        new Random(1).nextBytes(bytes);
        for (int offset = 0; offset <= 4 << 10; offset++) {
            for (int length : new int[] {Crc32c.FOLDED_BYTES_MIN + offset, bytes.length - offset}) {
                CRC32C expected = new CRC32C();
                expected.update(bytes, 0, length);

                assertThat(Crc32c.folded(bytes, length)).as("%d bytes", length).isEqualTo((int) expected.getValue());
            }
        }
    }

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
