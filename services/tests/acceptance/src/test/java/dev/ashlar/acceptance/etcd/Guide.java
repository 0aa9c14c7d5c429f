package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Assumptions;

import dev.ashlar.acceptance.cluster.LocalCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The page docs/etcd.md, whose settings the tests give to real programs. */
public final class Guide {
    private Guide() {}

    /** The block of code that begins with a text. */
    static String block(String beginning) throws IOException {
        return block("docs/etcd.md", beginning);
    }

    /** The same in another page. */
    public static String block(String page, String beginning) throws IOException {
        Matcher block = Pattern.compile("```\\w+\n(" + Pattern.quote(beginning) + ".*?)```", Pattern.DOTALL)
                .matcher(Files.readString(LocalCluster.home().resolve(page)));
        assertThat(block.find()).as("a block that begins with %s", beginning).isTrue();
        return block.group(1);
    }

    /** Makes the tokens of the guide, and declares its keyspaces as the ConfigMap of {@code make keyspace} does. */
    static Secrets setUp(Path directory) throws IOException, InterruptedException {
        String commands = block("make keyspace");
        Matcher tokens = Pattern.compile("make-tokens \\S+ (.*) \\| sh").matcher(commands);
        assertThat(tokens.find()).as("make-tokens in %s", commands).isTrue();
        Secrets secrets = Secrets.make(directory, tokens.group(1).split(" "));
        Files.createDirectories(secrets.keyspaces());
        Matcher keyspace =
                Pattern.compile("make keyspace NAME=(\\S+) QUOTA=(\\S+)").matcher(commands);
        while (keyspace.find()) {
            Files.writeString(secrets.keyspaces().resolve(keyspace.group(1)), keyspace.group(2));
        }
        return secrets;
    }

    /** The program in a variable of the environment. Skips the test without one. */
    public static String program(String variable) {
        Assumptions.assumeTrue(
                System.getenv(variable) != null, () -> "SKIPPED: " + variable + " is not set to that program");
        return System.getenv(variable);
    }
}
