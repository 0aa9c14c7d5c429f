package dev.ashlar.cli.migrate;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.ashlar.cli.Terminal;

/**
 * Waits for a person or a script to confirm on standard input that all clients have stopped writing to the etcd that is
 * being migrated.
 */
final class Operator {
    /** The word that confirms the cutover. A bare Enter, pressed by accident during a long copy, is not enough. */
    static final String WORD = "cutover";

    enum Reply {
        NONE_YET,
        WRITERS_STOPPED,
        INPUT_ENDED
    }

    private final Terminal terminal;
    private final BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(1);
    private boolean isReading;

    Operator(Terminal terminal) {
        this.terminal = terminal;
    }

    /**
     * Waits up to {@code waitMs} for the operator to confirm that clients have stopped writing to etcd. Returns
     * {@code NONE_YET} on timeout.
     */
    Reply poll(long waitMs) throws InterruptedException {
        if (!isReading) {
            isReading = true;
            Thread.ofPlatform().daemon().name("standard-input").start(this::read);
        }
        Reply reply = replies.poll(waitMs, TimeUnit.MILLISECONDS);
        return reply == null ? Reply.NONE_YET : reply;
    }

    private void read() {
        BufferedReader in = new BufferedReader(new InputStreamReader(terminal.in(), StandardCharsets.UTF_8));
        try {
            for (String line = readLine(in); line != null; line = readLine(in)) {
                if (line.strip().equals(WORD)) {
                    replies.put(Reply.WRITERS_STOPPED);
                } else {
                    terminal.err().println("type `" + WORD + "` when the writers have stopped");
                }
            }
            replies.put(Reply.INPUT_ENDED);
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reads a line of the operator's reply from standard input. Returns null at end of input or on a read error. */
    private static String readLine(BufferedReader in) {
        try {
            return in.readLine();
        } catch (IOException closed) {
            return null;
        }
    }
}
