package dev.ashlar.acceptance.cluster;

import java.time.Instant;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Condition that leaves out the test classes which would begin after a given time: {@code ashlar.acceptance.until}, in
 * seconds since 1970. Without it every class runs. CI gives it for its last steps, since a run has a limit and machines
 * differ.
 */
public final class TimeIsUp implements ExecutionCondition {
    private static final ConditionEvaluationResult RUNS = ConditionEvaluationResult.enabled("there is time");

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        boolean isClass =
                context.getTestClass().isPresent() && context.getTestMethod().isEmpty();
        if (!isClass || Instant.now().getEpochSecond() < Long.getLong("ashlar.acceptance.until", Long.MAX_VALUE)) {
            return RUNS;
        }
        System.err.println("LEFT OUT, since the time of this run is over: " + context.getDisplayName());
        return ConditionEvaluationResult.disabled("the time of this run is over");
    }
}
