package dev.ashlar.store.forward;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DeadlinesTest {
    private final List<String> expired = new ArrayList<>();
    private final Deadlines deadlines = new Deadlines(100);

    @Test
    void expiresInOrderWhatIsNotDone() {
        var first = add("first", 0);
        add("second", 10);
        add("third", 50);
        first.done();
        deadlines.look(115);
        assertThat(expired).containsExactly("second");
        deadlines.look(149);
        assertThat(expired).containsExactly("second");
        deadlines.look(150);
        assertThat(expired).containsExactly("second", "third");
        assertThat(deadlines.size()).isZero();
    }

    @Test
    void letsGoOfWhatIsDone() {
        for (int i = 0; i < 10_000; i++) {
            add("x", i).done();
        }
        assertThat(deadlines.size()).isZero();
    }

    /** A write that waits for its disk must not keep thousands of answered reads in memory. */
    @Test
    void letsGoOfWhatIsDoneBehindOneThatWaits() {
        add("waits", 0);
        for (int i = 0; i < 10_000; i++) {
            add("x", i / 1_000).done();
        }
        assertThat(deadlines.size()).isEqualTo(1);
        deadlines.look(100);
        assertThat(expired).containsExactly("waits");
    }

    /** An entry that ends another one while it expires, as a request that answers for both does. */
    @Test
    void whatIsDoneByAnotherThatExpiresDoesNotExpire() {
        List<Deadlines.Entry> second = new ArrayList<>();
        deadlines.add(
                new Deadlines.Entry() {
                    @Override
                    protected void expired() {
                        second.getFirst().done();
                    }
                },
                0);
        second.add(add("second", 0));
        deadlines.look(200);
        assertThat(expired).isEmpty();
        assertThat(deadlines.size()).isZero();
    }

    private Deadlines.Entry add(String name, long nowNanos) {
        Deadlines.Entry entry = new Deadlines.Entry() {
            @Override
            protected void expired() {
                expired.add(name);
            }
        };
        deadlines.add(entry, nowNanos);
        return entry;
    }
}
