package dev.ashlar.etcd.server;

import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;

import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.mvcc.EtcdError;

import static org.assertj.core.api.Assertions.assertThat;

/** A client that reads one answer at a time. */
final class ReadAnswers implements MessageStream {
    private static final long PATIENCE_S = 10;

    private final Context loop;
    private final BlockingQueue<byte[]> answers = new LinkedBlockingQueue<>();
    private final Promise<Void> gone = Promise.promise();
    private final Promise<Optional<EtcdError>> end = Promise.promise();
    private final ByteArrayOutputStream parts = new ByteArrayOutputStream();
    private volatile Runnable whenRead = () -> {};

    ReadAnswers(Context loop) {
        this.loop = loop;
    }

    /** Who has sent the request. */
    Caller caller() {
        return new Caller("", "", "127.0.0.1", "http://localhost", 0, gone.future());
    }

    void leave() {
        loop.runOnContext(now -> gone.tryComplete());
    }

    /** Takes the next answer. */
    byte[] next() throws InterruptedException {
        byte[] answer = answers.poll(PATIENCE_S, TimeUnit.SECONDS);
        assertThat(answer).as("an answer").isNotNull();
        loop.runOnContext(now -> whenRead.run());
        return answer;
    }

    /** Waits for the end of the stream, with all answers read. */
    Optional<EtcdError> awaitEnd() throws Exception {
        Optional<EtcdError> error =
                end.future().toCompletionStage().toCompletableFuture().get(PATIENCE_S, TimeUnit.SECONDS);
        assertThat(answers).isEmpty();
        return error;
    }

    @Override
    public void send(byte[] answer) {
        answers.add(answer);
    }

    @Override
    public void send(EventPart part) {
        if (part.isFirst()) {
            parts.reset();
            parts.writeBytes(part.head().toByteArray());
        }
        parts.writeBytes(part.events().encoded());
        if (part.isLast()) {
            send(parts.toByteArray());
        }
    }

    @Override
    public Future<Void> send(MessagePart part) {
        send(part.fields().toByteArray());
        return Future.succeededFuture();
    }

    @Override
    public boolean isFull() {
        return !answers.isEmpty();
    }

    @Override
    public void whenRead(Runnable task) {
        whenRead = task;
    }

    @Override
    public void end(Optional<EtcdError> error) {
        end.complete(error);
    }
}
