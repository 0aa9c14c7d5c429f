package dev.ashlar.coordinator.rollout;

import java.util.stream.Stream;

/**
 * A step of a rollout. Its text is the annotation {@code status.ashlar.dev/step}, which scripts, Argo CD's health check
 * and coordinators of other versions read, so the templates must not change.
 */
record Step(Kind kind, String text) {
    enum Kind {
        WAITING_TO_START("waiting to start"),
        STOPPING("stopping %s"),
        CREATING("creating %s"),
        JUDGING("judging %s of %s stores"),
        JUDGING_IN_ROLE("judging %s of %s stores as %s"),
        REPEATING_SOAK("repeating the soak"),
        REPEATING_CANARY("repeating the canary"),
        WAITING_TO_CONTINUE("waiting to continue"),
        STARTING_LAST("starting the last store"),
        UNJUDGED("%s of %s stores updated without judgement"),
        ALL_UPDATED("all stores are updated"),
        TAKING_BACK_EARLIER("taking back an earlier revision"),
        TAKING_BACK("taking back"),
        TAKEN_BACK("taken back"),
        ON_ALL_STORES("on all stores until the commit is reverted"),
        NONE_STARTS("no store starts until the commit is reverted"),
        RECREATED("the StatefulSet was recreated"),
        MISCONFIGURED("misconfigured"),
        /** No step yet, or a step of another version. */
        UNKNOWN("");

        private final String template;

        Kind(String template) {
            this.template = template;
        }

        Step step(Object... arguments) {
            return new Step(this, template.formatted(arguments));
        }
    }

    static Step parse(String text) {
        Kind kind = Stream.of(Kind.values())
                .filter(each -> text.matches(each.template.replace("%s", "\\S+")))
                .findFirst()
                .orElse(Kind.UNKNOWN);
        return new Step(kind, text);
    }
}
