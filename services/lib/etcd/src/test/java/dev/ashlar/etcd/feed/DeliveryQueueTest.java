package dev.ashlar.etcd.feed;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class DeliveryQueueTest {
    private final Deque<Runnable> afterIo = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private long nowNanos;
    private final DeliveryQueue queue = new DeliveryQueue(afterIo::add, () -> nowNanos);

    private Runnable halfASlice(String name) {
        return () -> {
            nowNanos += DeliveryQueue.SLICE_NANOS / 2;
            done.add(name);
        };
    }

    @Test
    void shortDeliveriesYieldWhenTheyHaveUsedASliceTogether() {
        List.of("a", "b", "c", "d", "e").forEach(name -> queue.add(halfASlice(name)));
        assertThat(done).containsExactly("a", "b");

        afterIo.remove().run();

        assertThat(done).containsExactly("a", "b", "c", "d");
        assertThat(afterIo).hasSize(1);
    }

    @Test
    void theRestOfATaskComesFirstEvenAfterAFailure() {
        assertThatThrownBy(() -> queue.add(() -> {
                    queue.add(halfASlice("next"));
                    queue.addFirst(halfASlice("rest"));
                    throw new IllegalStateException("planted");
                }))
                .hasMessage("planted");

        afterIo.remove().run();

        assertThat(done).containsExactly("rest", "next");
        assertThat(afterIo).isEmpty();
    }
}
