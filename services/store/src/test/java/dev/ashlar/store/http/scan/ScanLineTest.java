package dev.ashlar.store.http.scan;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ScanLineTest {
    private final ScanLine line = new ScanLine(2, 2);
    private final List<String> begun = new ArrayList<>();

    private Runnable list(String name) {
        return () -> begun.add(name);
    }

    @Test
    void whoComesLaterBeginsInOrderWhenOthersHaveEnded() {
        Runnable fourth = list("4");
        assertThat(line.enter(list("1"))).isTrue();
        assertThat(line.enter(list("2"))).isTrue();
        assertThat(line.enter(list("3"))).isTrue();
        assertThat(line.enter(fourth)).isTrue();
        assertThat(line.enter(list("5"))).as("a place in a full line").isFalse();
        assertThat(begun).containsExactly("1", "2");

        line.ended();
        assertThat(begun).containsExactly("1", "2", "3");
        assertThat(line.leave(fourth)).isTrue();
        line.ended();
        line.ended();
        assertThat(begun).containsExactly("1", "2", "3");

        line.enter(list("6"));
        line.enter(list("7"));
        assertThat(begun).endsWith("6", "7");
    }
}
