package dev.ashlar.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** One run of the command line: its exit code and what it printed. */
record Ran(int exit, String out, String err) {
    static Ran ashlar(String... args) {
        return ashlar(Map.of(), "", args);
    }

    static Ran ashlar(Map<String, String> env, String stdin, String... args) {
        return ashlar(env, stdin, false, args);
    }

    /** The same before the eyes of a person. */
    static Ran onTerminal(Map<String, String> env, String... args) {
        return ashlar(env, "", true, args);
    }

    private static Ran ashlar(Map<String, String> env, String stdin, boolean interactive, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(stdin.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                env,
                interactive);
        int exit = Main.run(terminal, args);
        return new Ran(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** An address of this machine on which nobody listens. */
    static String deadUrl() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }
}
