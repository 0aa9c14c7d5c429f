package dev.ashlar.coordinator.rollout;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The cluster's health for Argo CD, which {@code gitops/argocd/health.yaml} reads from annotations. They are on the
 * coordinators' StatefulSet, whose status shows whether their writer's revision still runs. So a rollback to a version
 * that knows no condition voids them.
 *
 * @param message the cause and the cure
 */
record Condition(Cause cause, String message) {
    static final Condition SERVING = new Condition(Cause.SERVING, "");
    static final Condition STARTING = new Condition(Cause.STARTING, "The stores are starting. See `ashlar status`.");

    private static final String HEALTH = RolloutStatus.PREFIX + "health";
    private static final String CAUSE = HEALTH + "-cause";
    private static final String MESSAGE = HEALTH + "-message";
    private static final String GENERATION = HEALTH + "-generation";
    private static final String REVISION = HEALTH + "-revision";
    private static final String QUORUM = HEALTH + "-quorum";
    private static final int MESSAGE_CHARS_MAX = 600;

    /** The values that remove the annotations. */
    static final Map<String, String> ABSENT =
            Map.of(HEALTH, "", CAUSE, "", MESSAGE, "", GENERATION, "", REVISION, "", QUORUM, "");

    enum Cause {
        SERVING,
        STARTING,
        RESTORING,
        KEYS_UNKNOWN,
        DATA_LOST,
        INIT_FAILING,
        NO_QUORUM,
        TOO_FEW_STORES,
        TOO_FEW_COORDINATORS,
        POD_FAILING,
        CERTIFICATE;

        String word() {
            return RolloutStatus.word(this).replace('_', '-');
        }

        boolean isTooFewPods() {
            return this == TOO_FEW_STORES || this == TOO_FEW_COORDINATORS;
        }
    }

    Condition {
        message = Text.head(message, MESSAGE_CHARS_MAX);
    }

    /** The condition that an earlier leader wrote. A release is one generation later, and a stop with a start two. */
    static Condition inherited(JsonNode coordinators) {
        Map<String, String> annotations = Resources.annotations(coordinators);
        boolean isRecent = Stream.of(generation(coordinators), generation(coordinators) - 1)
                .anyMatch(recent -> recent.toString().equals(annotations.get(GENERATION)));
        return Stream.of(Cause.values())
                .filter(cause -> cause.word().equals(annotations.get(CAUSE)))
                .filter(_ -> isRecent)
                .map(cause -> new Condition(cause, annotations.getOrDefault(MESSAGE, "")))
                .findFirst()
                .orElse(STARTING);
    }

    String health() {
        return switch (cause) {
            case SERVING -> "healthy";
            case STARTING, RESTORING, KEYS_UNKNOWN -> "progressing";
            case DATA_LOST, INIT_FAILING -> "degraded";
            case NO_QUORUM, TOO_FEW_STORES, TOO_FEW_COORDINATORS, POD_FAILING, CERTIFICATE -> "degraded";
        };
    }

    /** The warning for the cluster's status, which shows the other causes already. */
    Optional<String> warning() {
        return Optional.of(cause.word().replace('-', '_') + ": " + message)
                .filter(_ -> cause.isTooFewPods() || cause == Cause.POD_FAILING);
    }

    /**
     * The annotations of this condition. They include the coordinators' quorum while that many pods are ready, and Argo CD
     * shows Degraded when fewer are. Coordinators that start, or wait for a restore, are not ready, and leave it out.
     *
     * @param revision the revision of the writer's own pod
     * @param voters the number of coordinators that vote
     */
    Map<String, String> annotations(JsonNode coordinators, String revision, int voters) {
        int quorum = voters / 2 + 1;
        return Map.of(
                HEALTH,
                health(),
                CAUSE,
                cause.word(),
                MESSAGE,
                message,
                GENERATION,
                Long.toString(generation(coordinators)),
                REVISION,
                revision,
                QUORUM,
                coordinators.at("/status/readyReplicas").asInt() >= quorum ? Integer.toString(quorum) : "");
    }

    private static long generation(JsonNode set) {
        return set.at("/metadata/generation").asLong();
    }
}
