package dev.ashlar.acceptance.cluster;

import java.util.Optional;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Fails a test class under CI that skips itself before its tests. Surefire reports such a class with no tests and no
 * skips, so {@code bin/test-summary --no-skips} cannot see it.
 */
public final class NoSkippedClasses implements AfterAllCallback {
    @Override
    public void afterAll(ExtensionContext context) {
        check(context.getExecutionException(), System.getenv("CI") != null);
    }

    static void check(Optional<Throwable> outcome, boolean isCi) {
        if (isCi && outcome.orElse(null) instanceof TestAbortedException skipped) {
            throw new AssertionError("no test class may be skipped under CI: " + skipped.getMessage());
        }
    }
}
