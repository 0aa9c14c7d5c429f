package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The part of the status that outlives the rollout of one revision.
 *
 * @param ran the last two revisions that were ready on all stores, the newest first
 * @param unproven Kubernetes' current revision, if it is current only because a new StatefulSet had it as its template;
 *     otherwise empty. No pod may be taken back to that revision
 * @param takenBack the lowest ordinal that was taken back, until the pods from there up are ready again
 */
record History(List<String> ran, String unproven, OptionalInt takenBack) {
    static final String UNPROVEN = "unproven";

    static History of(UnaryOperator<String> field) {
        String ordinal = field.apply("taken-back");
        return new History(
                Stream.of(field.apply("ran").split(" "))
                        .filter(name -> !name.isEmpty())
                        .toList(),
                field.apply(UNPROVEN),
                ordinal.matches("\\d{1,9}") ? OptionalInt.of(Integer.parseInt(ordinal)) : OptionalInt.empty());
    }

    Map<String, String> fields() {
        String ordinal = takenBack.isPresent() ? Integer.toString(takenBack.getAsInt()) : "";
        return Map.of("ran", String.join(" ", ran), UNPROVEN, unproven, "taken-back", ordinal);
    }

    /** This history with what the pods show now. */
    History observe(StoreSet set) {
        List<String> revisions = ran;
        Pod first = set.pods().getFirst();
        if (set.pods().stream().allMatch(pod -> pod.isReady() && set.isCurrent(pod))) {
            revisions = Stream.concat(Stream.of(set.current()), ran.stream())
                    .distinct()
                    .limit(2)
                    .toList();
        } else if (ran.isEmpty() && first.isInherited() && first.isReady()) {
            // There is no record, but the first store gets a revision only after its last verdict.
            revisions = List.of(first.revision());
        }
        // A revision that became current by a rollout would have replaced every pod of the earlier StatefulSet.
        boolean isSuspect = unproven.equals(set.current())
                || set.pods().stream().anyMatch(pod -> pod.isInherited() && !set.isCurrent(pod));
        boolean areBack = set.pods().stream().filter(this::wasTakenBack).allMatch(Pod::isReady);
        return new History(
                revisions,
                isSuspect && revisions.indexOf(set.current()) != 0 ? set.current() : "",
                areBack ? OptionalInt.empty() : takenBack);
    }

    History takingBack(List<Pod> pods) {
        return new History(
                ran,
                unproven,
                IntStream.concat(takenBack.stream(), pods.stream().mapToInt(Pod::ordinal))
                        .min());
    }

    boolean wasTakenBack(Pod pod) {
        return pod.ordinal() >= takenBack.orElse(Integer.MAX_VALUE);
    }

    boolean isCurrentProven() {
        return unproven.isEmpty();
    }

    boolean ranLast(String revision) {
        return ran.indexOf(revision) == 0;
    }

    /** Whether the pod template is the revision that ran before the current one. */
    boolean isReturn(StoreSet set) {
        return ran.equals(List.of(set.current(), set.update()));
    }
}
