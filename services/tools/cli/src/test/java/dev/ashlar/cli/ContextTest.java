package dev.ashlar.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class ContextTest {
    private final FakeStore prod = new FakeStore().answers(200, "prod");
    private final FakeStore dev = new FakeStore().answers(200, "dev");
    private final Map<String, String> env = new HashMap<>();

    @TempDir
    Path folder;

    @BeforeEach
    void names() throws Exception {
        env.put("XDG_CONFIG_HOME", folder.toString());
        Path token = Files.writeString(folder.resolve("token"), "s3cret\n");
        assertThat(ashlar("context", "prod", "-e", prod.url(), "--token-file", token.toString())
                        .exit())
                .isZero();
        assertThat(ashlar("context", "dev", "-e", dev.url()).exit()).isZero();
    }

    @AfterEach
    void close() {
        prod.close();
        dev.close();
    }

    @Test
    void theChosenOneIsAskedUnlessAnotherIsNamed() {
        assertThat(ashlar("get", "a").out()).isEqualTo("dev");
        assertThat(ashlar("get", "a", "--context", "prod").out()).isEqualTo("prod");
        assertThat(prod.asked.getFirst().header("Authorization")).isEqualTo("Bearer s3cret");
        assertThat(dev.asked.getFirst().header("Authorization")).isNull();

        ashlar("context", "prod");
        assertThat(ashlar("get", "a").out()).isEqualTo("prod");
        assertThat(ashlar("context").out()).contains("*  prod  " + prod.url()).contains("   dev   " + dev.url());
    }

    @Test
    void anEndpointThatIsNamedGetsNothingOfAContext() {
        ashlar("context", "prod");

        assertThat(ashlar("get", "a", "-e", dev.url()).out()).isEqualTo("dev");
        env.put("ASHLAR_ENDPOINT", dev.url());
        assertThat(ashlar("get", "a").out()).isEqualTo("dev");
        assertThat(dev.asked).allMatch(asked -> asked.header("Authorization") == null);
        assertThat(ashlar("get", "a", "--context", "prod").out()).isEqualTo("prod");
    }

    @Test
    void aSavedOneIsChangedWithoutItsEndpoint() throws Exception {
        Path other = Files.writeString(folder.resolve("other"), "an0ther\n");

        assertThat(ashlar("context", "prod", "--token-file", other.toString()).exit())
                .isZero();

        assertThat(ashlar("get", "a").out()).isEqualTo("prod");
        assertThat(prod.asked.getLast().header("Authorization")).isEqualTo("Bearer an0ther");
        assertThat(ashlar("context", "-o", "json").out())
                .contains("{\"name\":\"prod\",\"endpoint\":\"" + prod.url() + "\",\"used\":true}\n");
    }

    @Test
    void anotherEndpointGetsNoTokenOfTheOldOne() {
        ashlar("context", "prod", "-e", dev.url());

        assertThat(ashlar("get", "a").out()).isEqualTo("dev");
        assertThat(dev.asked.getLast().header("Authorization")).isNull();
    }

    @Test
    void aNameThatIsNotThereIsNotAnotherCluster() {
        Ran ran = ashlar("get", "a", "--context", "prd");

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains("no context 'prd'", "dev, prod");
        assertThat(prod.asked).isEmpty();
        assertThat(dev.asked).isEmpty();
    }

    @Test
    void aLineThatIsNotUnderstoodIsNamed() throws Exception {
        Files.writeString(folder.resolve("ashlar/contexts"), "[a]\nendpint = http://x\n");

        assertThat(ashlar("get", "a").err()).contains("line 2", "endpint");
    }

    @Test
    void valuesMayHaveQuotesAndComments() throws Exception {
        Files.writeString(
                folder.resolve("ashlar/contexts"), "use = a # for now\n[a]\nendpoint = \"" + prod.url() + "\"\n");

        assertThat(ashlar("get", "a").out()).isEqualTo("prod");
    }

    @Test
    void theListWarnsOfASelectionThatIsNoContext() throws Exception {
        Files.writeString(folder.resolve("ashlar/contexts"), "use = Prod\n[prod]\nendpoint = http://x\n");

        assertThat(ashlar("context").err()).contains("selects 'Prod'");
    }

    private Ran ashlar(String... args) {
        return Ran.ashlar(env, "", args);
    }
}
