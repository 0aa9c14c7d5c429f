package dev.ashlar.cli.dev;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Watchdog that stops the cluster's processes if {@code ashlar dev} dies, even by {@code kill -9}.
 *
 * <p>A small shell script reads the pids from a pipe that only this process holds open. If the pipe closes without the
 * line {@code done}, this process has died, and the script sends SIGTERM to all pids. It repeats the signal: after one
 * SIGTERM, a server waits until the coordinators confirm that it can safely stop, and a second ends that wait. While
 * {@code ashlar dev} runs, the script blocks on the pipe and uses no CPU.
 */
final class Guard implements Closeable {
    /** The watchdog script. It ignores signals, since Ctrl-C reaches the terminal's whole foreground process group. */
    private static final String SCRIPT = """
            trap '' INT HUP TERM
            pids=' '
            while read -r word pid; do
              case $word in
                add) pids="$pids$pid " ;;
                drop) pids="${pids%% $pid *} ${pids#* $pid }" ;;
                done) exit 0 ;;
              esac
            done
            rounds=0
            while [ "$pids" != ' ' ] && [ $rounds -lt 20 ]; do
              left=' '
              for pid in $pids; do kill -TERM "$pid" 2>/dev/null && left="$left$pid "; done
              pids=$left rounds=$((rounds + 1))
              sleep 1
            done
            """;

    private final Process shell;
    private final OutputStream pipe;

    Guard() throws IOException {
        shell = new ProcessBuilder("/bin/sh", "-c", SCRIPT)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        pipe = shell.getOutputStream();
    }

    void add(long pid) {
        send("add " + pid);
    }

    void drop(long pid) {
        send("drop " + pid);
    }

    private synchronized void send(String line) {
        try {
            pipe.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            pipe.flush();
        } catch (IOException guardIsGone) {
            // The watchdog process has died. Continue without it: it only cleans up if `ashlar dev` is killed.
        }
    }

    @Override
    public void close() throws IOException {
        send("done");
        pipe.close();
        shell.onExit().join();
    }
}
