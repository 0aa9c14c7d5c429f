package dev.ashlar.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class TokenCommandTest {
    private static final String HELD = "{\"fencing_token\":7,\"acquired\":true}";

    private final FakeStore store = new FakeStore();

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void theOutputIsATokenOrAnExecCredential() {
        store.answers(200, "v");
        String longest = "x".repeat(8_192);
        String credential = "{\"kind\":\"ExecCredential\",\n\"status\":{\"token\":\"of-json\"}}";

        assertThat(ashlar("echo " + longest, "get", "a").out()).isEqualTo("v");
        assertThat(ashlar("echo '" + credential + "'", "get", "a").out()).isEqualTo("v");

        assertThat(tokens()).containsExactly(longest, "of-json");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "echo s3cret; exit 7|exited with 7",
                "true|must print only a token",
                "echo Welcome; echo s3cret|must print only a token",
                "echo '{\"token\":\"s3cret\"}'|must print only a token",
                "echo '{s3cret'|must print only a token",
                "yes s3cret|more than 65536 bytes"
            })
    void aFailureSendsNothingAndShowsNoSecret(String command, String reason) {
        Ran ran = ashlar(command, "put", "a", "1");

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains("nothing was sent", reason).doesNotContain("s3cret");
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aCommandThatHangsIsEnded() throws IOException {
        Path pid = folder.resolve("pid");

        Ran ran = ashlar("sleep 600 & echo $! > " + pid + "; wait", "get", "a", "--timeout", "3");

        assertThat(ran.err()).contains("did not end within 3 s");
        Path stat = Path.of("/proc", Files.readString(pid).strip(), "stat");
        await().ignoreExceptions()
                .until(() -> !Files.exists(stat) || Files.readString(stat).contains(") Z "));
    }

    @Test
    void aBrowserThatKeepsThePipeOpenIsNotAwaited() throws IOException {
        store.answers(200, "v");
        Path pid = folder.resolve("pid");

        Ran ran = ashlar("sleep 600 2> /dev/null & echo $! > " + pid + "; echo t", "get", "a");

        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                        .map(ProcessHandle::destroy))
                .contains(true);
        assertThat(ran.out()).isEqualTo("v");
    }

    @Test
    void aRefusedTokenIsRenewedOnceAndNotInALoop() {
        store.refuses(401, "unauthenticated", "no");

        assertThat(ashlar(counter(), "put", "a", "1").exit()).isEqualTo(3);

        assertThat(tokens()).containsExactly("t1", "t2");
    }

    @Test
    void aFailedRenewalIsReportedWithTheRefusal() {
        store.refuses(401, "unauthenticated", "expired");

        Ran ran = ashlar("mkdir " + folder.resolve("once") + " 2> /dev/null && echo t", "get", "a");

        assertThat(ran.exit()).isEqualTo(3);
        assertThat(ran.err()).contains("failed to renew the token: it exited with 1", "unauthenticated: expired");
    }

    @Test
    void aWatchResumesAtItsCursorWithANewToken() {
        store.answers(
                        200,
                        "id: c1\nevent: delete\ndata: {\"key\":\"a\",\"revision\":1}\n\n"
                                + "event: refused\ndata: {\"code\":\"unauthenticated\"}\n\n")
                .answers(200, "id: c2\nevent: delete\ndata: {\"key\":\"a\",\"revision\":2}\n\n");

        Ran ran = ashlar(counter(), "watch", "a", "--count", "2");

        assertThat(ran.out()).isEqualTo("delete  a  revision 1\ndelete  a  revision 2\n");
        assertThat(tokens()).containsExactly("t1", "t2");
        assertThat(store.asked.getLast().header("Last-event-id")).isEqualTo("c1");
    }

    @Test
    @Tag("slow")
    void aWatchOutlastsACommandThatFailsOrKeepsAnExpiredToken() {
        store.answers(200, "id: c1\nevent: open\ndata: {}\n\nevent: refused\ndata: {\"code\":\"unauthenticated\"}\n\n")
                .refuses(401, "unauthenticated", "expired");
        String late = "case $(" + counter() + ") in t1|t2) echo old;; t3) exit 1;; *) echo new;; esac";
        var ran = CompletableFuture.supplyAsync(() -> ashlar(late, "watch", "a", "--count", "1", "--timeout", "10m"));

        await().atMost(Duration.ofMinutes(1)).until(() -> ran.isDone() || tokens().contains("new"));
        store.answers(200, "id: c2\nevent: delete\ndata: {\"key\":\"a\",\"revision\":2}\n\n");

        assertThat(ran.join().out()).as(ran.join().err()).isEqualTo("delete  a  revision 2\n");
    }

    @Test
    void allClientsOfAnInvocationShareTheToken() {
        store.answers(200, HELD)
                .refuses(401, "unauthenticated", "expired")
                .answers(200, HELD)
                .answers(204, "");

        assertThat(ashlar(counter(), "lock", "l", "--", "true").exit()).isZero();

        assertThat(tokens()).containsExactly("t1", "t1", "t2", "t2");
    }

    @Test
    void optionsGoBeforeTheContextAndTheContextBeforeVariables() throws IOException {
        store.answers(200, "v");
        String file = Files.writeString(folder.resolve("token"), "file").toString();
        Map<String, String> env = Map.of("XDG_CONFIG_HOME", folder.toString(), "ASHLAR_TOKEN_COMMAND", "echo variable");

        Ran.ashlar(env, "", "get", "a", "-e", store.url());
        Ran.ashlar(Map.of("ASHLAR_TOKEN", "fixed"), "", "get", "a", "-e", store.url());
        Ran.ashlar(env, "", "context", "prod", "-e", store.url(), "--token-file", file);
        Ran.ashlar(env, "", "get", "a");
        Ran.ashlar(env, "", "get", "a", "--token-command", "echo option");
        Ran.ashlar(env, "", "context", "prod", "--token-command", "\"echo\" \"saved\"");
        Ran.ashlar(env, "", "get", "a");
        Ran.ashlar(env, "", "get", "a", "--token-file", file);
        Ran.ashlar(Map.of("XDG_CONFIG_HOME", folder.toString()), "", "get", "a", "-e", store.url());

        assertThat(tokens()).containsExactly("variable", "fixed", "file", "option", "saved", "file", "none");
    }

    @Test
    void anAshlarInsideTheCommandDoesNotStartItAgain() {
        store.answers(200, "v");
        Map<String, String> env = Map.of("XDG_CONFIG_HOME", folder.toString());
        Ran.ashlar(env, "", "context", "prod", "-e", store.url(), "--token-command", "echo in$ASHLAR_IN_TOKEN_COMMAND");

        Ran.ashlar(env, "", "get", "a");
        Ran.ashlar(Map.of("XDG_CONFIG_HOME", folder.toString(), "ASHLAR_IN_TOKEN_COMMAND", "1"), "", "get", "a");

        assertThat(tokens()).containsExactly("in1", "none");
    }

    @Test
    void aContextRefusesACommandThatItCouldNotReadBack() {
        Map<String, String> env = Map.of("XDG_CONFIG_HOME", folder.toString());

        Ran ran = Ran.ashlar(env, "", "context", "prod", "-e", store.url(), "--token-command", "cd\necho t");

        assertThat(ran.err()).contains("must be one line", "nothing was saved");
        assertThat(folder).isEmptyDirectory();
    }

    /** A command that prints t1, t2 and so on. */
    private String counter() {
        Path runs = folder.resolve("runs");
        return "echo >> " + runs + "; echo t$(($(wc -l < " + runs + ")))";
    }

    private Ran ashlar(String command, String... args) {
        return Ran.ashlar(Map.of("ASHLAR_ENDPOINT", store.url(), "ASHLAR_TOKEN_COMMAND", command), "", args);
    }

    private List<String> tokens() {
        return store.asked.stream()
                .map(asked -> asked.header("Authorization"))
                .map(header -> header == null ? "none" : header.substring("Bearer ".length()))
                .toList();
    }
}
