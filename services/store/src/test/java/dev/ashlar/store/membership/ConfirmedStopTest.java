package dev.ashlar.store.membership;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.cluster.GateAnswer;

import static org.assertj.core.api.Assertions.assertThat;

class ConfirmedStopTest {
    /** Each step takes two seconds. */
    @ParameterizedTest
    @CsvSource({
        "no,         ask,                          false",
        "yes yes,    ask transfer confirm,         true",
        "yes no yes, ask transfer confirm confirm, true",
        "yes no no,  ask transfer confirm confirm, false",
    })
    void stopsOnlyWithAConfirmationAfterTheTransfer(String responses, String expected, boolean stops)
            throws InterruptedException {
        Iterator<String> next = List.of(responses.split(" ", -1)).iterator();
        List<String> steps = new ArrayList<>();
        ConfirmedStop stop = new ConfirmedStop(
                confirms -> {
                    steps.add(confirms ? "confirm" : "ask");
                    return GateAnswer.of(next.next().equals("yes") ? List.of() : List.of("no leader"));
                },
                () -> steps.add("transfer"),
                () -> TimeUnit.SECONDS.toNanos(2L * steps.size()));

        assertThat(stop.ask().reasons().isEmpty()).isEqualTo(stops);
        assertThat(String.join(" ", steps)).isEqualTo(expected);
    }
}
