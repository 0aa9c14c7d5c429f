package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Assumptions;

import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The page docs/etcd-programs.md, whose settings the tests give to real programs. */
final class Guide {
    private Guide() {}

    /** The block of code that begins with a text. */
    static String block(String beginning) throws IOException {
        Matcher block = Pattern.compile("```\\w+\n(" + Pattern.quote(beginning) + ".*?)```", Pattern.DOTALL)
                .matcher(Files.readString(LocalCluster.home().resolve("docs/etcd-programs.md")));
        assertThat(block.find()).as("a block that begins with %s", beginning).isTrue();
        return block.group(1);
    }

    /** The program in a variable of the environment. Skips the test without one. */
    static String program(String variable) {
        Assumptions.assumeTrue(
                System.getenv(variable) != null, () -> "SKIPPED: " + variable + " is not set to that program");
        return System.getenv(variable);
    }
}
