package dev.ashlar.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The script of {@code ashlar completion} in a shell, with a stand-in for {@code ashlar} that prints names. */
@DisabledOnOs(OS.WINDOWS)
class CompletionTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "'expor', export",
        "'help expor', export",
        "'put k v --if-abs', --if-absent",
        "'get --out', --output",
        "'get -o j', json",
        "'--context dev trans', transfer"
    })
    void wordsAndOptions(String line, String completed) throws Exception {
        assertThat(complete(line)).isEqualTo(completed);
    }

    @ParameterizedTest
    @CsvSource({
        "'get app/d', keys --timeout 2 -- app/d",
        "'ls --from a', keys --timeout 2 -- a",
        "'drain s', stores --timeout 2 -- s",
        "'transfer 1 --to s', stores --timeout 2 -- s",
        "'transfer ', shards --timeout 2 --",
        "'gate c', processes --timeout 2 -- c",
        "'context p', contexts --timeout 2 -- p",
        "'get --context p', contexts --timeout 2 -- p",
        "'get --context prod a', keys --timeout 2 --context prod -- a",
        "'drain -e http://127.0.0.1:9 s', stores --timeout 2 -e http://127.0.0.1:9 -- s"
    })
    void namesAreThoseOfTheClusterThatTheLineMeans(String line, String asked) throws Exception {
        assertThat(complete(line)).isEqualTo("asked");
        assertThat(Files.readString(folder.resolve("asked")).strip()).isEqualTo("completion --names " + asked);
    }

    @Test
    void aKeyWithColonsGoesOnBehindTheLastOne() throws Exception {
        assertThat(complete("get user:7:a")).isEqualTo("asked");
        assertThat(complete("get user:7:a", "user:7:age")).isEqualTo("age");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a;touch ran", "a$(touch ran)", "a`touch ran`", "a b", "a'b\"c", "a\\b", "*", "~", "#a"})
    void aCompletedKeyReachesTheCommandAsOneUnchangedArgument(String key) throws Exception {
        String completed = complete("get ", key);

        assertThat(output(new ProcessBuilder("bash", "--norc", "-c", "printf '[%s]' " + completed)))
                .isEqualTo("[" + key + "]");
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @Test
    void aTildeIsQuotedWherePrintfLeavesItAloneAsOnMacOs() throws Exception {
        Files.writeString(folder.resolve("script"), Ran.ashlar("completion").out());

        assertThat(output(new ProcessBuilder("bash", "--norc", "-c", """
                source ./script
                printf() { if [ "$1" = -v ]; then builtin printf -v "$2" %s "$4"; else builtin printf "$@"; fi; }
                ashlar() { echo '~/a'; }
                COMP_LINE='ashlar get ' COMP_POINT=11
                _ashlar
                echo "${COMPREPLY[*]}"
                """))).isEqualTo("\\~/a");
    }

    @Test
    void completionContinuesInAFolderWhoseNameWasQuoted() throws Exception {
        assertThat(complete("get my\\ app\\;/d", "my app;/db")).isEqualTo("my\\ app\\;/db");
        assertThat(Files.readString(folder.resolve("asked")).strip()).endsWith(" -- my app;/d");
    }

    @Test
    void zshCompletesAndQuotesAKey() throws Exception {
        assumeTrue(new ProcessBuilder("bash", "-c", "command -v zsh").start().waitFor() == 0, "zsh is not installed");
        Files.writeString(folder.resolve("script"), Ran.ashlar("completion").out());
        ProcessBuilder zsh = new ProcessBuilder("zsh", "-f", "-c", """
                source ./script
                ashlar() { echo "${@: -1};b"; }
                COMP_LINE='ashlar get a' COMP_POINT=12
                compgen -F _ashlar
                """);
        zsh.environment().put("ZDOTDIR", folder.toString());

        assertThat(output(zsh)).isEqualTo("a\\;b");
    }

    private String complete(String line) throws IOException, InterruptedException {
        return complete(line, "asked");
    }

    private String complete(String line, String name) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("script"), Ran.ashlar("completion").out());
        ProcessBuilder bash = new ProcessBuilder("bash", "--norc", "-c", """
                source ./script
                ashlar() { echo "$*" > asked; echo "$NAME"; }
                COMP_POINT=${#COMP_LINE}
                _ashlar
                echo "${COMPREPLY[*]}"
                """);
        bash.environment().put("COMP_LINE", "ashlar " + line);
        bash.environment().put("NAME", name);
        return output(bash);
    }

    private String output(ProcessBuilder shell) throws IOException, InterruptedException {
        Process process =
                shell.directory(folder.toFile()).redirectErrorStream(true).start();
        String completed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(completed).isZero();
        return completed.strip();
    }
}
