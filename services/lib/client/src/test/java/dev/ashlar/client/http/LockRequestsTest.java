package dev.ashlar.client.http;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class LockRequestsTest {
    /** Regression: after a frozen store, each attempt timed out while a healthy store waited for the lock. */
    @ParameterizedTest
    @ValueSource(longs = {2_000, 5_000, 15_000, 60_000, 600_000})
    void theWaitFitsTheAttemptAfterAFrozenStore(long timeoutMs) throws IOException {
        List<String> waits = new ArrayList<>();

        new LockRequests("l", "me", "30s").await(Duration.ofHours(1), Duration.ofMillis(timeoutMs), false, call -> {
            waits.add(JsonValue.parse(call.body().orElseThrow()).path("wait").asText());
            return new Answer(
                    URI.create("http://store"), 200, HttpHeaders.of(Map.of(), (name, value) -> true), new byte[0]);
        });

        long secondAttemptMs = Attempts.shareMs(timeoutMs - Attempts.shareMs(timeoutMs));
        assertThat(Long.parseLong(waits.getFirst().replace("ms", ""))).isLessThan(secondAttemptMs);
    }
}
