package dev.ashlar.acceptance.cluster;

import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class NoSkippedClassesTest {
    @Test
    void aSkippedClassFailsOnlyUnderCi() {
        Optional<Throwable> skipped = Optional.of(new TestAbortedException("no Chromium"));

        assertThatThrownBy(() -> NoSkippedClasses.check(skipped, true)).hasMessageContaining("no Chromium");
        assertThatCode(() -> NoSkippedClasses.check(skipped, false)).doesNotThrowAnyException();
        assertThatCode(() -> NoSkippedClasses.check(Optional.empty(), true)).doesNotThrowAnyException();
    }
}
