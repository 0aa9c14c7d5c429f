package dev.ashlar.coordinator.rollout;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.coordinator.rollout.verdict.PodSample;

/**
 * A pod as the API server returns it. Its status also tells about its log and its node, which the Role cannot read.
 *
 * @param service the name of its main container: {@code store} or {@code coordinator}
 */
record PodJson(JsonNode pod, String service, long nowS) {
    private static final String STOPPED_GATE = "ashlar.dev/stopped";
    private static final int EXCERPT_CHARS_MAX = 380;
    private static final int KUBELET_LOG_BYTES_MAX = 2048;

    /**
     * Stack frames would fill the excerpt. Lines of the audit and the access log name keys and callers, and any token may
     * read the status.
     */
    private static final Pattern LEFT_OUT = Pattern.compile("^\\s+(at |\\.\\.\\. )|\\b(audit|api)=");

    /** Every pod passes through ContainerCreating. The kubelet waits about this long before it reports a failed mount. */
    private static final long CREATION_S_MAX = 120;

    /** What containerd and the kubelet report for a container that was running when its node went down. */
    private static final Set<String> ENDED_WITH_NODE = Set.of("Unknown", "ContainerStatusUnknown");

    Pod toPod(int ordinal, JsonNode set) {
        Map<String, Integer> ports = new HashMap<>();
        for (JsonNode port :
                Resources.entry(pod.at("/spec/containers"), "name", service).path("ports")) {
            ports.put(port.path("name").asText(), port.path("containerPort").asInt());
        }
        return new Pod(
                ordinal,
                pod.at("/metadata/uid").asText(),
                pod.at("/metadata/labels/controller-revision-hash").asText(),
                state(),
                main().path("restartCount").asInt(),
                cause(),
                hasLostNode(),
                created(pod).compareTo(created(set)) < 0,
                condition("Ready").path("lastTransitionTime").asText(),
                pod.at("/status/podIP").asText(),
                ports);
    }

    /** Empty if the pod is ready or stopping. */
    Optional<Faults.DownPod> ifDown() {
        return Optional.of(new Faults.DownPod(pod.at("/metadata/name").asText(), state(), cause()))
                .filter(down -> !Set.of("ready", "stopping").contains(down.state()));
    }

    private String state() {
        if (pod.path("metadata").has("deletionTimestamp")) {
            return "stopping";
        }
        if (Resources.entry(pod.at("/spec/schedulingGates"), "name", STOPPED_GATE)
                .isObject()) {
            return Pod.STOPPED;
        }
        String waiting = main().at("/state/waiting/reason").asText();
        if (PodSample.isFatal(waiting)) {
            return waiting;
        }
        return holds("Ready") ? "ready" : "unready";
    }

    private boolean hasLostNode() {
        // The kubelet clears both conditions. The node controller, which acts for a silent kubelet, clears only Ready.
        boolean isSilent = holds("ContainersReady")
                && !holds("Ready")
                && !reason(condition("Ready")).equals("ReadinessGatesNotReady");
        return isSilent
                || reason(condition("DisruptionTarget")).equals("TerminationByKubelet")
                || ENDED_WITH_NODE.contains(reason(termination(main())));
    }

    private String cause() {
        JsonNode scheduled = condition("PodScheduled");
        if (reason(scheduled).equals("Unschedulable")) {
            return explained(scheduled);
        }
        Stream<String> ofOthers = Stream.of("initContainerStatuses", "containerStatuses")
                .flatMap(list -> pod.path("status").path(list).valueStream())
                .filter(other -> !other.path("ready").asBoolean())
                .flatMap(other ->
                        cause(other)
                                .map(text -> "container " + other.path("name").asText() + ": " + text)
                                .stream());
        return cause(main()).or(ofOthers::findFirst).orElse("");
    }

    private Optional<String> cause(JsonNode container) {
        JsonNode waiting = container.at("/state/waiting");
        return switch (reason(waiting)) {
            case "", "PodInitializing", "CrashLoopBackOff" ->
                Optional.of(termination(container)).filter(JsonNode::isObject).map(PodJson::exit);
            // A volume that cannot be mounted shows only in events.
            case "ContainerCreating" ->
                Optional.of("ContainerCreating for over " + CREATION_S_MAX + " s; see the events of the pod")
                        .filter(_ -> isCreationOverdue());
            default -> Optional.of(explained(waiting));
        };
    }

    private boolean isCreationOverdue() {
        JsonNode scheduled = condition("PodScheduled").path("lastTransitionTime");
        return scheduled.isTextual() && nowS - Instant.parse(scheduled.asText()).getEpochSecond() > CREATION_S_MAX;
    }

    /** With the policy FallbackToLogsOnError, the message is the end of the log. */
    private static String exit(JsonNode termination) {
        String message = termination.path("message").asText();
        // The kubelet cuts off the beginning of a long log, and the rest of an audit line shows only by its fields.
        boolean isCut = message.getBytes(StandardCharsets.UTF_8).length >= KUBELET_LOG_BYTES_MAX;
        String log = message.lines()
                .skip(isCut && message.lines().findFirst().orElseThrow().contains("=") ? 1 : 0)
                .filter(line -> !line.isBlank() && !LEFT_OUT.matcher(line).find())
                .map(String::strip)
                .collect(Collectors.joining(" / "));
        return reason(termination) + ", exit code "
                + termination.path("exitCode").asInt()
                + (log.isEmpty() ? "" : ", last log lines: " + Text.tail(log, EXCERPT_CHARS_MAX));
    }

    private static String explained(JsonNode state) {
        String message = Text.head(state.path("message").asText(), EXCERPT_CHARS_MAX);
        return Stream.of(reason(state), message)
                .filter(part -> !part.isEmpty() && !PodSample.isFatal(part))
                .collect(Collectors.joining(": "));
    }

    private static JsonNode termination(JsonNode container) {
        JsonNode now = container.at("/state/terminated");
        return now.isObject() ? now : container.at("/lastState/terminated");
    }

    private JsonNode main() {
        return Resources.entry(pod.at("/status/containerStatuses"), "name", service);
    }

    private JsonNode condition(String type) {
        return Resources.entry(pod.at("/status/conditions"), "type", type);
    }

    private boolean holds(String type) {
        return condition(type).path("status").asText().equals("True");
    }

    private static String reason(JsonNode state) {
        return state.path("reason").asText();
    }

    /** In UTC and whole seconds, so the texts sort as the times do. */
    private static String created(JsonNode object) {
        return object.at("/metadata/creationTimestamp").asText();
    }
}
