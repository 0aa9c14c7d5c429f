package dev.ashlar.store.api;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class RequestRecorderTest {
    @ParameterizedTest
    @CsvSource({
        "/v1/archive, true",
        "/v1/archive/marks/0, true",
        "/v1/archive/entries/12, true",
        "/v1/archive/checkpoints/3, true",
        "/v1/archives, false",
        "/v1/archive/../txn, false",
        "/v1/archive/marks/../../txn, false",
        "/v1/txn, false"
    })
    void onlyTheArchiversPathsAreLeftOutOfTheMetrics(String path, boolean isOfArchiver) {
        assertThat(RequestRecorder.isOfArchiver(path)).isEqualTo(isOfArchiver);
    }
}
