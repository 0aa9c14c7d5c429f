package dev.ashlar.etcd.server;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.vertx.core.Context;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.proto.SnapshotResponse;

/**
 * Answer to {@code Maintenance/Snapshot}: a file in parts. A thread of the store writes the file, and waits while the client
 * has too much to read.
 */
final class SnapshotStream extends OutputStream {
    private static final int PART_BYTES = 32 << 10;
    /** Time after which a client that reads nothing loses the stream, since the snapshot keeps old data on the disk. */
    private static final long STALL_S = 60;

    private final Context loop;
    private final SubCalls calls;
    private final MessageStream answers;
    /** One permit for the part that may be sent next. */
    private final Semaphore room = new Semaphore(1);

    private volatile boolean isOver;

    private SnapshotStream(Context loop, SubCalls calls, MessageStream answers) {
        this.loop = loop;
        this.calls = calls;
        this.answers = answers;
    }

    /** Sends all parts. Fails when the client has gone, or may not read any more. */
    static Future<Void> run(Context loop, Backend backend, SubCalls calls, Caller caller, MessageStream answers) {
        SnapshotStream stream = new SnapshotStream(loop, calls, answers);
        caller.gone().onComplete(left -> stream.stop());
        return backend.snapshot(caller, new BufferedOutputStream(stream, PART_BYTES));
    }

    private void stop() {
        isOver = true;
        room.release();
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        for (int sent = 0; sent < length; sent += PART_BYTES) {
            byte[] part = SnapshotResponse.newBuilder()
                    .setBlob(ByteString.copyFrom(bytes, from + sent, Math.min(PART_BYTES, length - sent)))
                    .setVersion(Backend.VERSION)
                    .build()
                    .toByteArray();
            awaitRoom();
            loop.runOnContext(now -> send(part));
        }
    }

    /** Returns when all parts are sent; fails when one was not. */
    @Override
    public void close() throws IOException {
        awaitRoom();
    }

    private void awaitRoom() throws IOException {
        try {
            if (isOver || !room.tryAcquire(STALL_S, TimeUnit.SECONDS) || isOver) {
                throw new IOException("the client does not read the snapshot");
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the store is stopping");
        }
    }

    private void send(byte[] part) {
        if (!calls.isPermitted()) {
            stop();
            return;
        }
        answers.send(part);
        if (answers.isFull()) {
            answers.whenRead(() -> {
                answers.whenRead(() -> {});
                room.release();
            });
        } else {
            room.release();
        }
    }
}
