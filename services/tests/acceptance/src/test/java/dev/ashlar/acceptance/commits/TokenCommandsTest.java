package dev.ashlar.acceptance.commits;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.commits.Programs.Ended;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code make-tokens} changes the tokens that it is told to change, and no others. */
class TokenCommandsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path directory;

    private SecretStore store;
    private Map<String, JsonNode> first;

    @BeforeEach
    void firstInstallation() throws Exception {
        store = SecretStore.create(directory);

        String printed = ok("make-tokens secret admin:admin alice:write:app/ | sh");

        first = tokens();
        assertThat(first).containsOnlyKeys("admin", "alice", "backup");
        assertThat(hashOf("alice")).isEqualTo(sha256(tokenIn(printed, "alice")));
    }

    @Test
    void addingKeepsEveryOtherToken() throws Exception {
        String ofJobs = read("cluster/ashlar-auth/backup-token") + read("cluster/ashlar-auth/peer-token");

        String printed = ok("make-tokens secret admin:admin shop:write@team-a 'odd:read:a\"{\\:ü ' | sh");

        assertThat(tokens()).containsAllEntriesOf(first).hasSize(5);
        assertThat(printed).contains("admin keeps its token");
        assertThat(hashOf("shop")).isEqualTo(sha256(tokenIn(printed, "shop")));
        assertThat(read("cluster/ashlar-auth/backup-token") + read("cluster/ashlar-auth/peer-token"))
                .isEqualTo(ofJobs);
        ok("make-tokens --remove secret shop | sh");
        assertThat(tokens().get("odd").findValue("prefix").asText()).isEqualTo("a\"{\\:ü ");
    }

    /** In release 0.1.0 this call revoked the token of alice. */
    @Test
    void aCallThatOnlyOmitsATokenFails() throws Exception {
        Ended ended = run("make-tokens secret admin:admin | sh");

        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.text()).contains("stay valid: alice.", "--remove", "--replace-all", "--add");
        assertThat(ok("make-tokens --add secret admin:admin | sh")).doesNotContain("warning");
        assertThat(tokens()).isEqualTo(first);
    }

    @Test
    void otherCallsWithoutAnOptionNameTheTokensThatStayValid() throws Exception {
        for (String wanted : List.of("admin:admin alice:write:app/", "new:read")) {
            assertThat(ok("make-tokens secret " + wanted)).contains("stay valid: admin, alice, backup.");
        }
    }

    /** Release 0.1.0 has accepted this form. */
    @Test
    void prefixOfAnAdministratorIsIgnoredWithAWarning() throws Exception {
        String printed = ok("make-tokens secret new:admin:app/ | sh");

        assertThat(printed).contains("warning: the prefix in 'new:admin:app/' has no effect");
        assertThat(tokens().get("new").get("grants")).hasToString("[{\"role\":\"admin\"}]");
        assertThat(hashOf("new")).isEqualTo(sha256(tokenIn(printed, "new")));
    }

    @Test
    void listShowsNamesAndGrants() throws Exception {
        assertThat(ok("make-tokens --list secret"))
                .containsPattern("alice +\\{\"prefix\":\"app/\",\"role\":\"write\"}\n")
                .doesNotContain(hashOf("alice"));
    }

    @Test
    void rotationKeepsTheGrants() throws Exception {
        String printed = ok("make-tokens --rotate secret alice backup | sh");

        assertThat(hashOf("alice")).isEqualTo(sha256(tokenIn(printed, "alice")));
        assertThat(tokens().get("alice").findValues("grants"))
                .isEqualTo(first.get("alice").findValues("grants"));
        assertThat(hashOf("backup"))
                .isEqualTo(sha256(read("cluster/ashlar-auth/backup-token")))
                .isNotEqualTo(first.get("backup").get("token_sha256").asText());
        assertThat(tokens()).containsEntry("admin", first.get("admin")).hasSize(3);
    }

    @Test
    void removalWorksInAFileThatWasReformatted() throws Exception {
        String pretty = JSON.readTree(read("secret/tokens.json")).toPrettyString();
        Files.writeString(
                directory.resolve("cluster/ashlar-auth/tokens.json"), "\uFEFF" + pretty.replace("\n", "\r\n"));

        ok("make-tokens --remove secret alice | sh");

        first.remove("alice");
        assertThat(tokens()).isEqualTo(first);
    }

    @Test
    void replacingAllNeedsItsOption() throws Exception {
        ok("make-tokens --replace-all secret admin:admin | sh");

        assertThat(tokens()).containsOnlyKeys("admin", "backup").doesNotContainValue(first.get("admin"));
    }

    @Test
    void replacingAllFromANewFolderKeepsTheTokenOfTheProcesses() throws Exception {
        ok("make-tokens --replace-all 'new folder' admin:admin | sh");

        assertThat(tokens()).containsOnlyKeys("admin", "backup").doesNotContainValue(first.get("admin"));
        assertThat(read("cluster/ashlar-auth/peer-token")).isEqualTo(read("secret/peer-token"));
    }

    @Test
    void folderThatLacksTheClustersTokensLocksNobodyOut() throws Exception {
        ok("make-tokens 'new folder' shop:read | sh");

        assertThat(tokens()).containsAllEntriesOf(first).containsKey("shop");
        assertThat(read("cluster/ashlar-auth/peer-token")).isEqualTo(read("secret/peer-token"));
        assertThat(read("new folder/tokens.json")).isEqualTo(read("cluster/ashlar-auth/tokens.json"));
    }

    /** Regression: the older folder brought the revoked tokens back. */
    @Test
    void anOutdatedFolderRevivesNoToken() throws Exception {
        ok("cp -R secret old && make-tokens --remove secret alice | sh && make-tokens --rotate secret backup | sh");
        Map<String, JsonNode> current = tokens();

        ok("make-tokens old shop:read | sh");

        assertThat(tokens()).containsAllEntriesOf(current).containsOnlyKeys("admin", "backup", "shop");
        assertThat(hashOf("backup")).isEqualTo(sha256(read("cluster/ashlar-auth/backup-token")));
    }

    @Test
    void aChangeFailsIfAnotherOneCameAfterItsRead() throws Exception {
        ok("make-tokens other shop:read > late && make-tokens --remove secret alice | sh");

        assertThat(store.refused("sh late")).contains("was not updated");
    }

    @Test
    void aLostSecretComesFromTheCopyOnlyOnRequest() throws Exception {
        assertThat(store.refused("make-tokens --restore secret | sh")).contains("never replaces");
        ok("rm -r cluster/ashlar-auth");

        assertThat(store.refused("make-tokens secret shop:read | sh")).contains("revoked", "--restore");
        assertThat(ok("make-tokens --restore secret | sh")).contains("become valid", "alice");

        assertThat(tokens()).isEqualTo(first);
    }

    @Test
    void theFolderOfAnotherClusterIsOverwrittenOnlyByAFetch() throws Exception {
        ok("make-tokens --offline other root:admin");

        assertThat(store.refused("make-tokens other shop:read | sh")).contains("another cluster");
        assertThat(read("other/tokens.json")).contains("root");
        ok("make-tokens --fetch other");

        assertThat(read("other/tokens.json")).isEqualTo(read("cluster/ashlar-auth/tokens.json"));
    }

    @Test
    void withoutAClusterOnlyOfflineWorks() throws Exception {
        assertThat(store.refused("touch unreachable; make-tokens secret shop:read | sh"))
                .contains("cannot read the Secret", "--offline");

        ok("make-tokens --offline --remove secret alice");

        assertThat(ok("make-tokens --offline --list secret")).contains("admin").doesNotContain("alice", "shop");
    }

    @Test
    void refusalsChangeNothing() throws Exception {
        String before = read("secret/tokens.json");
        Map<String, String> reasons = Map.of(
                "secret new:read alice:admin", "other grants",
                "secret 'a\"b:read'", "a name is",
                "secret new", "lacks a role",
                "secret --remove alice", "before the folder",
                "--remove secret alice nobody", "no token 'nobody'",
                "--remove secret backup", "backup Job",
                "--offline --rotate elsewhere alice", "no tokens.json");

        for (var reason : reasons.entrySet()) {
            Ended ended = run("make-tokens " + reason.getKey());
            assertThat(ended.text()).contains(reason.getValue());
            assertThat(ended.code()).isEqualTo(2);
        }
        assertThat(read("secret/tokens.json")).isEqualTo(before);

        Files.writeString(
                directory.resolve("cluster/ashlar-auth/tokens.json"), before.substring(0, before.length() / 2));
        assertThat(run("make-tokens secret new:read").text()).contains("is not of the form");
    }

    /** The tokens of the cluster by name. */
    private Map<String, JsonNode> tokens() throws Exception {
        Map<String, JsonNode> tokens = new LinkedHashMap<>();
        for (JsonNode token :
                JSON.readTree(read("cluster/ashlar-auth/tokens.json")).get("tokens")) {
            assertThat(tokens.put(token.get("name").asText(), token)).isNull();
        }
        return tokens;
    }

    private String hashOf(String name) throws Exception {
        return tokens().get(name).get("token_sha256").asText();
    }

    private static String tokenIn(String printed, String name) {
        return printed.replaceAll("(?s).*\\b" + name + ": (\\S+).*", "$1");
    }

    private static String sha256(String token) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    private String read(String file) throws Exception {
        return store.read(file);
    }

    private String ok(String line) throws Exception {
        return store.ok(line);
    }

    private Ended run(String line) throws Exception {
        return store.run(line);
    }
}
