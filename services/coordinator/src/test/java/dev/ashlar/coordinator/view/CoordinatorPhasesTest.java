package dev.ashlar.coordinator.view;

import java.util.List;
import java.util.Optional;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ProcessReport;

import static org.assertj.core.api.Assertions.assertThat;

class CoordinatorPhasesTest {
    private static final long NOW = 1_000_000;

    /** Times are seconds before now. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            responds                         | serving     | 500 | 1  | false | 900 | SERVING     |
            reports its own phase            | catching_up | 500 | 1  | false | 900 | CATCHING_UP |
            missed one request               | serving     | 500 | 2  | true  | 900 | SERVING     |
            a new leader has not asked yet   | serving     | 500 | 5  | false | 900 | SERVING     |
            killed                           | serving     | 500 | 5  | true  | 900 | DOWN        | no stop was announced
            permitted to stop                | serving     | 500 | 1  | false | 1   | STOPPING    |
            stopped with the permission      | serving     | 500 | 60 | true  | 60  | DOWN        | planned stop
            stopped after a second SIGTERM   | stopping    | 500 | 2  | true  | 900 | DOWN        | planned stop
            started again                    | serving     | 2   | 1  | false | 5   | SERVING     |
            killed soon after a planned stop | serving     | 8   | 5  | true  | 10  | DOWN        | no stop was announced
            """)
    void phase(
            String scenario,
            String reported,
            long started,
            long heard,
            boolean missed,
            long permitted,
            Phase phase,
            String reason) {
        ProcessReport report =
                new ProcessReport("1", NOW - started * 1_000, reported, "", "", List.of(), List.of(), "", "");

        PhaseAndReason shown = CoordinatorPhases.of(
                Optional.of(new CoordinatorPhases.Heard(report, heard * 1_000, missed)), NOW - permitted * 1_000, NOW);

        assertThat(shown.phase()).isEqualTo(phase);
        assertThat(shown.reason().split(":", -1)[0]).isEqualTo(reason == null ? "" : reason);
    }
}
