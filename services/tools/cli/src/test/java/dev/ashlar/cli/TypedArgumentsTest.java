package dev.ashlar.cli;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TypedArgumentsTest {
    private final FakeStore store = new FakeStore();

    @AfterEach
    void close() {
        store.close();
    }

    /** The bytes come from the shell, since this JVM may run in such a locale itself. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aProcessWithoutALocaleWritesWhatWasTypedAndPrintsIt() throws Exception {
        store.answers(201, "{\"key\":\"a\",\"revision\":1,\"shard\":0}");

        Ran ran = inPosixLocale("put", "t/gr\\303\\274n", "\\342\\202\\254", "-e", store.url());

        assertThat(ran.err()).isEmpty();
        assertThat(ran.out()).startsWith("t/grün created");
        assertThat(store.asked.getFirst().uri()).isEqualTo("/v1/kv/t/gr%C3%BCn");
        assertThat(store.asked.getFirst().body()).isEqualTo("€");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void bytesThatAreNoTextAreRefused() throws Exception {
        store.answers(201, "{}");

        Ran ran = inPosixLocale("put", "t/\\377a", "1", "-e", store.url());

        assertThat(ran.exit()).isEqualTo(2);
        assertThat(ran.err()).contains("not UTF-8", "nothing was done").hasLineCount(1);
        assertThat(store.asked).isEmpty();
    }

    @Test
    void aCharacterThatWasTypedIsKept(@TempDir Path dir) throws Exception {
        Path commandLine = Files.writeString(dir.resolve("cmdline"), "java\0-jar\0get\0a\ufffd\0");

        assertThat(TypedArguments.of(new String[] {"get", "a\ufffd\ufffd\ufffd"}, commandLine))
                .containsExactly("get", "a\ufffd");
    }

    @Test
    void whereTheBytesCannotBeReadTheArgumentIsRefused(@TempDir Path dir) {
        assertThatThrownBy(() -> TypedArguments.of(new String[] {"get", "a\ufffd"}, dir.resolve("none")))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("not UTF-8");
    }

    /** Runs the command as a process; the arguments are in ASCII, with the escapes of printf. */
    private static Ran inPosixLocale(String... escaped) throws Exception {
        StringBuilder script = new StringBuilder("set --");
        for (String argument : escaped) {
            script.append(" \"$(printf %b '").append(argument).append("')\"");
        }
        script.append("; exec \"$JAVA\" -XX:TieredStopAtLevel=1 -cp \"$CLASSES\" dev.ashlar.cli.Main \"$@\"");
        ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", script.toString());
        shell.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
        shell.environment().put("LC_ALL", "C");
        shell.environment().put("JAVA", ProcessHandle.current().info().command().orElseThrow());
        shell.environment().put("CLASSES", System.getProperty("java.class.path"));
        Process process = shell.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ran(process.waitFor(), out, err);
    }
}
