package dev.ashlar.acceptance.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;

import org.awaitility.Awaitility;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.cli.Main;
import dev.ashlar.cli.Terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Runs command lines in this JVM, so that each takes milliseconds. A line is split at its blanks. */
record Shell(Map<String, String> environment, String input) {
    /** A command on a thread of its own. Closing it interrupts the command. */
    static final class Running implements AutoCloseable {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();
        private final FutureTask<Integer> exit;
        private final String line;

        private Running(Shell shell, String line) {
            Terminal terminal = new Terminal(
                    new ByteArrayInputStream(shell.input().getBytes(UTF_8)),
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(err, true, UTF_8),
                    shell.environment(),
                    false);
            this.line = line;
            this.exit = new FutureTask<>(() -> Main.run(terminal, ("--timeout 2m " + line).split(" ", -1)));
            Thread.ofPlatform().daemon().start(exit);
        }

        String out() {
            return out.toString(UTF_8);
        }

        String err() {
            return err.toString(UTF_8);
        }

        void awaitOutput(String text) {
            Awaitility.await(line).atMost(LocalCluster.WAIT_MAX).untilAsserted(() -> assertThat(out() + err())
                    .contains(text));
        }

        int exit() {
            assertThat(exit).as(line).succeedsWithin(LocalCluster.WAIT_MAX);
            return exit.resultNow();
        }

        Running ends(int expected) {
            int actual = exit();
            assertThat(actual).as("ashlar %s%n%s%s", line, out(), err()).isEqualTo(expected);
            return this;
        }

        @Override
        public void close() {
            exit.cancel(true);
        }
    }

    static Shell of(LocalCluster cluster) {
        return new Shell(
                Map.of("ASHLAR_ENDPOINT", cluster.stores().getFirst().ports().url()), "");
    }

    Shell with(String variable, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(variable, value);
        return new Shell(more, input);
    }

    Shell reading(String text) {
        return new Shell(environment, text);
    }

    Running start(String line) {
        return new Running(this, line);
    }

    /** The standard output of a command that must succeed, without surrounding blanks. */
    String ok(String line) {
        return start(line).ends(0).out().strip();
    }

    /** The standard output and error of a command that must end with this exit code. */
    String ends(int exit, String line) {
        Running ran = start(line).ends(exit);
        return ran.out() + ran.err();
    }
}
