package dev.ashlar.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.TokenFile;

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

    @Test
    void aNewTokenIsUsedWhileTheOldOneIsStillValid() {
        store.answers(200, "v");
        try (AshlarClient client = builder("old\n").build()) {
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

    @Test
    void theLongestTokenIsSentWhole() {
        store.answers(200, "v");
        String token = "x".repeat(8_192);
        try (AshlarClient client = builder(token).build()) {
            client.get("k");
        }

        assertThat(tokens()).containsExactly("Bearer " + token);
    }

    @Test
    void aThrottledTokenIsReplacedLikeARefusedOne() {
        store.answers(
                        429,
                        "{\"code\":\"too_many_requests\",\"detail\":\"too many invalid tokens\"}",
                        "Retry-After",
                        "600")
                .answers(200, "v")
                .beforeEachResponse(() -> write("new"));
        try (AshlarClient client = builder("old").build()) {
            assertThat(client.get("k")).isPresent();
        }
    }

    @Test
    void aTokenAndATokenFileExcludeEachOther() {
        assertThatThrownBy(() -> builder("file").token("fixed").build()).hasMessageContaining("exclude each other");
    }

    @Test
    void aLockOutlivesItsFirstToken() {
        store.answers(200, "{\"fencing_token\":7}")
                .refuses(401, "unauthenticated")
                .answers(200, "{\"fencing_token\":7}");
        try (AshlarClient client = builder("old").build()) {
            HeldLock lock = client.lock("l", "me", LONG, Duration.ZERO).orElseThrow();
            store.beforeEachResponse(() -> write("new"));

            assertThat(lock.renew()).isTrue();
        }

        assertThat(tokens()).startsWith("Bearer old", "Bearer old", "Bearer new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDownloadOrACallToOneServerIsRepeatedWithTheNewToken(boolean download) throws Exception {
        store.refuses(401, "unauthenticated").answers(200, "v").beforeEachResponse(() -> write("new"));
        URI url = URI.create(store.url());
        Connection connection = new Connection(List.of(url), Optional.empty(), Optional.empty(), LONG);
        try (ApiClient client = ApiClient.patient(connection.with(TokenFile.open(write("old"))))) {
            byte[] body = download
                    ? client.stream("/v1/backup").readAllBytes()
                    : client.once(url, Call.get("/v1/keyspaces")).body();

            assertThat(body).asString().isEqualTo("v");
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
