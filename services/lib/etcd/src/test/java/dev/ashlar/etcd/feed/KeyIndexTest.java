package dev.ashlar.etcd.feed;

import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeyIndexTest {
    @Test
    void searchesFindEveryEventOfAPrefixAndLookAtFewOthers() {
        Random random = new Random(1);
        List<String> keys =
                random.ints(1_000, 0, 3_000).mapToObj(Integer::toString).toList();
        AtomicInteger looks = new AtomicInteger();
        KeyIndex<String> index = new KeyIndex<>(
                keys.size(),
                i -> {
                    looks.incrementAndGet();
                    return keys.get(i);
                },
                Comparator.<String>naturalOrder());

        for (int watch = 0; watch < 4_000; watch++) {
            String prefix = Integer.toString(watch);
            assertThat(index.find(prefix, key -> key.startsWith(prefix)).stream()
                            .toArray())
                    .isEqualTo(IntStream.range(0, keys.size())
                            .filter(i -> keys.get(i).startsWith(prefix))
                            .toArray());
        }

        assertThat(looks).hasValueLessThan(4_000 * 25);
    }
}
