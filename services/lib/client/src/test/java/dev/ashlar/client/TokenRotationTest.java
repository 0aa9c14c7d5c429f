package dev.ashlar.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

class TokenRotationTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path folder;

    private final ScriptedStore store = new ScriptedStore();

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewTokenIsUsedWhileTheOldOneIsStillValid(boolean brief) {
        store.answers(200, "v");
        try (AshlarClient client = builder("old\n").brief(brief).build()) {
            write("new\n");

            await().atMost(LONG).until(() -> client.get("k").isPresent() && tokens().contains("Bearer new"));
        }
    }

    @Test
    void aRefusedCallIsRepeatedOnceWithTheNewToken() {
        store.refuses(401, "unauthenticated").beforeEachResponse(() -> write("new"));
        try (AshlarClient client = builder("old").build()) {
            assertThatThrownBy(() -> client.put("k", "v")).hasMessageStartingWith("unauthenticated");
        }

        assertThat(tokens()).containsExactly("Bearer old", "Bearer new");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 401})
    void aWatchResumesWithTheNewToken(int status) throws InterruptedException {
        store.answers(status, "event: refused\ndata: {\"code\":\"unauthenticated\"}\n\n")
                .cuts("id: c1\nevent: put\ndata: {\"key\":\"a\"}\n\n", LONG)
                .beforeEachResponse(() -> write("new"));
        try (AshlarClient client = builder("old").build();
                Watch watch = client.watch("a", "c0")) {
            assertThat(watch.poll(LONG)).isPresent();
        }

        assertThat(tokens()).containsExactly("Bearer old", "Bearer new");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "secret\nsecond line"})
    void aFileWithoutATokenIsRefusedAtFirstAndIgnoredLater(String text) {
        assertThatThrownBy(() -> builder(text).build())
                .hasMessageContaining("token file")
                .hasMessageNotContaining("secret");

        store.refuses(401, "unauthenticated").answers(200, "v").beforeEachResponse(() -> write(text));
        try (AshlarClient client = builder("old").build()) {
            assertThatThrownBy(() -> client.get("k")).hasMessageStartingWith("unauthenticated");
            client.get("k");
        }

        assertThat(tokens()).containsExactly("Bearer old", "Bearer old");
    }

    private AshlarClientBuilder builder(String token) {
        return AshlarClient.builder()
                .endpoints(store.url())
                .timeout(LONG)
                .toLeaders(false)
                .tokenFile(write(token));
    }

    private Path write(String token) {
        try {
            return Files.writeString(folder.resolve("token"), token);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> tokens() {
        return store.asked.stream().map(asked -> asked.header("Authorization")).toList();
    }
}
