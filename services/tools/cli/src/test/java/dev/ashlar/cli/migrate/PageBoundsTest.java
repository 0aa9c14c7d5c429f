package dev.ashlar.cli.migrate;

import java.util.Arrays;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

class PageBoundsTest {
    private final PageBounds bounds = new PageBounds();

    /** Pages without an end would make etcd count each of these keys about 400 times. */
    @ParameterizedTest
    @ValueSource(strings = {"", "/registry/pods/", "\u00ff\u00ff", "a\u00ff\0"})
    void smallPagesReachEveryKeyWithoutCountingAllOthers(String prefix) {
        byte[][] keys = IntStream.range(0, 100_000)
                .mapToObj(key -> (prefix + key).getBytes(ISO_8859_1))
                .sorted(Arrays::compareUnsigned)
                .toArray(byte[][]::new);
        int read = 0;
        long counted = 0;

        for (boolean hasMore = true; hasMore; ) {
            byte[] end = bounds.end(read == 0 ? new byte[0] : keys[read - 1]);
            int at = Arrays.equals(end, new byte[1])
                    ? keys.length
                    : Arrays.binarySearch(keys, end, Arrays::compareUnsigned);
            int count = (at < 0 ? -at - 1 : at) - read;
            assertThat(bounds.limit()).isBetween(1, 128);
            counted += count;
            read += Math.min(count, bounds.limit());
            if (count > bounds.limit()) {
                bounds.wasFull(100, count);
            } else {
                hasMore = bounds.widen();
            }
        }

        assertThat(read).isEqualTo(keys.length);
        assertThat(counted).isLessThan(50L * keys.length);
    }

    @Test
    void largeValuesAndFailuresLowerTheLimit() {
        bounds.wasFull(8 << 20, 100);
        assertThat(bounds.limit()).isEqualTo(4);

        assertThat(bounds.shrink()).isTrue();
        assertThat(bounds.shrink()).isFalse();
        assertThat(bounds.limit()).isEqualTo(1);
    }
}
