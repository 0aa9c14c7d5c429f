package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.microraft.RaftRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Every kind of message in every role and term. The table in docs/raft.md is the specification. */
class AdmissionTest {
    private static final int TERM = 7;

    @Test
    void admitsExactlyWhatTheManualLists() throws IOException {
        List<String> documented = Files.readAllLines(Path.of("../../../docs/raft.md")).stream()
                .dropWhile(line -> !line.equals("| message | leader | candidate | follower | learner |"))
                .skip(2)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.replace('-', ' '))
                .toList();

        assertThat(Arrays.stream(Admission.values()).map(AdmissionTest::row)).containsExactlyElementsOf(documented);
    }

    @ParameterizedTest
    @EnumSource
    void noEchoFromTheFutureBoundsTheStaleness(Admission kind) {
        boolean boundsStaleness =
                Set.of(Admission.APPEND_SUCCESS, Admission.APPEND_REFUSAL).contains(kind);

        // The monotonic clock may be negative, and may overflow.
        for (long now : new long[] {-1_000, 1_000, Long.MAX_VALUE}) {
            assertThat(kind.admitsEcho(0, now)).isTrue();
            assertThat(kind.admitsEcho(now - 1, now)).isTrue();
            assertThat(kind.admitsEcho(now, now)).isTrue();
            assertThat(kind.admitsEcho(now + 1, now)).isEqualTo(!boundsStaleness);
        }
    }

    private static String row(Admission kind) {
        String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return Stream.of(RaftRole.LEADER, RaftRole.CANDIDATE, RaftRole.FOLLOWER, RaftRole.LEARNER)
                .map(role -> cell(kind, role))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
    }

    private static String cell(Admission kind, RaftRole role) {
        String admitted = IntStream.of(0, TERM - 1, TERM, TERM + 1, Integer.MAX_VALUE)
                .mapToObj(term -> kind.admits(role, TERM, term) ? "x" : ".")
                .collect(Collectors.joining());
        return switch (admitted) {
            case "....." -> "none";
            case "..x.." -> "same";
            case "..xxx" -> "same, newer";
            case "xx.xx" -> "older, newer";
            case "xxxxx" -> "any";
            default -> admitted;
        };
    }
}
