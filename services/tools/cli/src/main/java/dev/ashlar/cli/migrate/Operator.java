package dev.ashlar.cli.migrate;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.ashlar.cli.Terminal;

/** The person or the script that stops the writers, and confirms that on standard input. */
final class Operator {
    /** A word, so that a stray Enter during a long copy confirms nothing. */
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

    /** Waits a moment for a reply. */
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

    /** Null at the end, and when the input cannot be read. */
    private static String readLine(BufferedReader in) {
        try {
            return in.readLine();
        } catch (IOException closed) {
            return null;
        }
    }
}
