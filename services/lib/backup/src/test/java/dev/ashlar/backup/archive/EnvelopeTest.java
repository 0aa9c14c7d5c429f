package dev.ashlar.backup.archive;

import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class EnvelopeTest {
    private final byte[] bytes = new EntryRun(
                    new Position(7, 2, 99), List.of(new ArchivedEntry(3, (byte) 1, new byte[] {1, 2, 3})))
            .encode();

    @Test
    void everyFlippedBitAndEveryTruncationIsFound() throws ArchiveException {
        assertThat(EntryRun.decode(bytes).end().index()).isEqualTo(8);

        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            byte[] flipped = bytes.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            byte[] truncated = Arrays.copyOf(bytes, bit / 8);
            assertThatThrownBy(() -> EntryRun.decode(flipped)).hasMessageContaining("is damaged");
            assertThatThrownBy(() -> EntryRun.decode(truncated)).hasMessageContaining("is damaged");
        }
    }

    @Test
    void theContentOfAnotherObjectIsRefused() {
        assertThatThrownBy(() -> Mark.decode(bytes)).hasMessageContaining("another object");
    }
}
