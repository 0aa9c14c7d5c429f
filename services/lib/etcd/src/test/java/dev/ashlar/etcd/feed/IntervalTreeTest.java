package dev.ashlar.etcd.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.ashlar.mvcc.KeyRange;

import static org.assertj.core.api.Assertions.assertThat;

class IntervalTreeTest {
    private static final byte[] LETTERS = {0, 1, 'a', (byte) 0xff};

    private final Random random = new Random(1);

    private ByteString key() {
        byte[] key = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = LETTERS[random.nextInt(LETTERS.length)];
        }
        return ByteString.copyFrom(key);
    }

    @Test
    void findsTheRangesThatALinearSearchFinds() {
        IntervalTree<KeyRange> tree = new IntervalTree<>();
        List<KeyRange> ranges = new ArrayList<>();
        List<IntervalTree.Node<KeyRange>> nodes = new ArrayList<>();

        for (int step = 0; step < 5_000; step++) {
            if (random.nextInt(60) < ranges.size()) {
                int gone = random.nextInt(ranges.size());
                ranges.remove(gone);
                tree.remove(nodes.remove(gone));
            } else {
                ranges.add(new KeyRange(key(), random.nextBoolean() ? ByteString.EMPTY : key()));
                nodes.add(tree.add(ranges.getLast(), ranges.getLast()));
            }
            List<ByteString> keys = Stream.generate(this::key)
                    .limit(random.nextInt(4))
                    .sorted(KeyRange::compare)
                    .toList();
            List<KeyRange> found = new ArrayList<>();
            tree.forEachContaining(keys, found::add);

            assertThat(found)
                    .containsExactlyInAnyOrderElementsOf(ranges.stream()
                            .filter(range -> keys.stream().anyMatch(range::contains))
                            .toList());
        }
    }

    @Test
    void manyEqualRangesDoNotOverflowTheStack() {
        IntervalTree<Integer> tree = new IntervalTree<>();
        KeyRange range = new KeyRange(key(), ByteString.EMPTY);
        List<IntervalTree.Node<Integer>> nodes = new ArrayList<>();

        for (int i = 0; i < 100_000; i++) {
            nodes.add(tree.add(range, i));
        }
        nodes.forEach(tree::remove);

        assertThat(tree.isEmpty()).isTrue();
    }
}
