package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Enlarges the stores' claims to the size in an annotation, since a StatefulSet's claim template cannot change. */
record Disks(Resources resources) {
    private static final String SIZE = "ashlar.dev/disk-size";

    /** Annotation of a claim: the size that was last requested, and the time in seconds since 1970, such as "10Gi 17". */
    private static final String REQUESTED = RolloutStatus.PREFIX + "requested";

    private static final Set<String> ERROR_CONDITIONS = Set.of("ControllerResizeError", "NodeResizeError");
    private static final int MESSAGE_CHARS_MAX = 500;
    private static final Pattern QUANTITY =
            Pattern.compile("(\\d{1,24}(?:\\.\\d{1,9})?(?:[eE]\\d{1,2})?)([KMGTPE]i|[mkMGTPE]?)");

    /** From best to worst. */
    enum State {
        READY,
        GROWING,
        REFUSED
    }

    /** @param size the annotation that this status is about; empty if there is none */
    record Status(String size, State state, String message) {
        Status {
            message = Text.head(message, MESSAGE_CHARS_MAX);
        }

        Map<String, String> annotations() {
            return Map.of(
                    RolloutStatus.PREFIX + "disk-size", size,
                    RolloutStatus.PREFIX + "disks", size.isEmpty() ? "" : RolloutStatus.word(state),
                    RolloutStatus.PREFIX + "disks-message", message);
        }

        /** The status in the annotations, if it is about this size and final. */
        static Optional<Status> settled(String size, Map<String, String> annotations) {
            String message = annotations.getOrDefault(RolloutStatus.PREFIX + "disks-message", "");
            return Stream.of(new Status(size, State.READY, ""), new Status(size, State.REFUSED, message))
                    .filter(status -> status.annotations().entrySet().stream()
                            .allMatch(field -> field.getValue().equals(annotations.getOrDefault(field.getKey(), ""))))
                    .findFirst();
        }

        /** Empty if all claims have their size. */
        String sentence() {
            return switch (state) {
                case READY -> "";
                case GROWING -> "The disks are growing to " + size + ": " + message + ".";
                case REFUSED -> "The disks cannot grow: " + message + ".";
            };
        }
    }

    /** The status of the worst claim, and the stores whose claims have their size. */
    record Result(Status status, Set<String> readyStores) {
        boolean isTooSmall(String store) {
            return status.state() != State.READY && !readyStores.contains(store);
        }
    }

    /** Requests the size for each claim that lacks it. */
    Result grow(JsonNode set, long nowS) throws InterruptedException {
        String size = Resources.annotations(set).getOrDefault(SIZE, "");
        Status worst = new Status(size, State.READY, "");
        if (size.isEmpty()) {
            return new Result(worst, Set.of());
        }
        if (bytes(size).signum() == 0) {
            String why = SIZE + " is '" + size + "'; it must be a size, such as 10Gi";
            return new Result(new Status(size, State.REFUSED, why), Set.of());
        }
        Set<String> readyStores = new HashSet<>();
        for (int ordinal = 0; ordinal < set.at("/spec/replicas").asInt(); ordinal++) {
            String store = Pod.missing(ordinal).name();
            String name = "data-" + store;
            Status status;
            try {
                status = grow(name, size, Resources.annotations(set), nowS);
            } catch (Resources.Refused refusal) {
                status = refused(name, size, refusal.reason());
            } catch (IOException failed) {
                status = new Status(size, State.GROWING, failed.getMessage());
            }
            if (status.state() == State.READY) {
                readyStores.add(store);
            }
            worst = status.state().compareTo(worst.state()) > 0 ? status : worst;
        }
        return new Result(worst, readyStores);
    }

    private Status grow(String name, String size, Map<String, String> annotations, long nowS)
            throws IOException, InterruptedException {
        String path = resources.corePath("persistentvolumeclaims/" + name);
        Optional<JsonNode> found;
        try {
            found = resources.get(path);
        } catch (Resources.Refused refusal) {
            throw refusal;
        } catch (IOException unreadable) {
            return Status.settled(size, annotations).orElseThrow(() -> unreadable);
        }
        if (found.isEmpty()) {
            return new Status(size, State.GROWING, name + " does not exist yet");
        }
        JsonNode claim = found.get();
        String capacity = claim.at("/status/capacity/storage").asText();
        int surplus =
                bytes(claim.at("/spec/resources/requests/storage").asText()).compareTo(bytes(size));
        boolean isBound = claim.at("/status/phase").asText().equals("Bound");
        if (isBound ? bytes(capacity).compareTo(bytes(size)) >= 0 : surplus >= 0) {
            return new Status(size, State.READY, "");
        }
        if (!isBound) {
            return new Status(size, State.GROWING, name + " is not bound yet");
        }
        Status growing = new Status(size, State.GROWING, name + " has " + capacity + conditions(claim));
        Optional<Long> requestedS = requestedS(claim, size);
        // Kubernetes lets a request be lowered again, to any size above the capacity.
        if (surplus != 0 || requestedS.isEmpty()) {
            ObjectNode patch = resources.json().createObjectNode();
            patch.withObject("/spec/resources/requests").put("storage", size);
            patch.withObject("/metadata/annotations").put(REQUESTED, size + " " + nowS);
            resources.patch(path, claim, patch);
            return growing;
        }
        return failure(claim, size, nowS - requestedS.get(), RolloutSettings.timeoutS(annotations))
                .map(why -> refused(name, size, why + conditions(claim)))
                .orElse(growing);
    }

    private static Optional<Long> requestedS(JsonNode claim, String size) {
        return Optional.ofNullable(Resources.annotations(claim).get(REQUESTED))
                .filter(text -> text.matches(Pattern.quote(size) + " \\d{1,18}"))
                .map(text -> Long.parseLong(text.substring(size.length() + 1)));
    }

    /** Why a claim that requests the size does not get it; empty while it may. */
    private static Optional<String> failure(JsonNode claim, String size, long waitedS, long timeoutS) {
        JsonNode attempted = claim.at("/status/allocatedResources/storage");
        String progress = claim.at("/status/allocatedResourceStatuses/storage").asText();
        // After a correction, the status is about the earlier size until the resizer tries again.
        if (attempted.isMissingNode() || bytes(attempted.asText()).compareTo(bytes(size)) == 0) {
            if (progress.endsWith("Infeasible")) {
                return Optional.of("the size is infeasible");
            }
            if (trueConditions(claim)
                    .anyMatch(condition ->
                            ERROR_CONDITIONS.contains(condition.path("type").asText()))) {
                return Optional.of("the expansion has failed");
            }
        }
        if (waitedS < timeoutS) {
            return Optional.empty();
        }
        return Optional.of(
                progress.isEmpty() && trueConditions(claim).findAny().isEmpty()
                        ? "no resizer has acted in " + timeoutS + " s; the driver of the StorageClass '"
                                + claim.at("/spec/storageClassName").asText() + "' may be unable to expand volumes"
                        : "the expansion has not ended in " + timeoutS + " s");
    }

    private static Status refused(String name, String size, String why) {
        return new Status(
                size, State.REFUSED, name + " keeps its size (" + why + "). Remove the cause, or lower " + SIZE);
    }

    private static String conditions(JsonNode claim) {
        return trueConditions(claim)
                .map(condition -> "; "
                        + condition
                                .path(condition.has("message") ? "message" : "type")
                                .asText())
                .collect(Collectors.joining());
    }

    private static Stream<JsonNode> trueConditions(JsonNode claim) {
        return claim.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("status").asText().equals("True"));
    }

    /** The value of a Kubernetes quantity, or 0 for other text. The API server turns 1.1Gi into thousandths of bytes. */
    private static BigDecimal bytes(String quantity) {
        Matcher parts = QUANTITY.matcher(quantity);
        if (!parts.matches()) {
            return BigDecimal.ZERO;
        }
        BigDecimal number = new BigDecimal(parts.group(1));
        String unit = parts.group(2);
        return switch (unit) {
            case "" -> number;
            case "m" -> number.movePointLeft(3);
            default -> {
                int power = "KMGTPE".indexOf(Character.toUpperCase(unit.charAt(0))) + 1;
                yield number.multiply(
                        BigDecimal.valueOf(unit.endsWith("i") ? 1_024 : 1_000).pow(power));
            }
        };
    }
}
