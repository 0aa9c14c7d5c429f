package dev.ashlar.etcd.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;

import static org.assertj.core.api.Assertions.assertThat;

/** Streams of keep-alives beside a pacer, in virtual time. */
class KeepAlivePacerTest {
    private static final LeaseKeepAliveRequest REQUEST =
            LeaseKeepAliveRequest.newBuilder().setID(1).build();

    private record Timer(Runnable task, long delayMs) {}

    private final List<Timer> timers = new ArrayList<>();
    private final Promise<Void> gone = Promise.promise();
    private long nowMs = 1_000_000;
    private long leaseLeftMs = KeepAlivePacer.LEASE_LEFT_MS_MIN;
    private final KeepAlivePacer pacer =
            new KeepAlivePacer(() -> nowMs, (task, delayMs) -> timers.add(new Timer(task, delayMs)), _ -> leaseLeftMs);
    private MemoryBackend backend;
    private AtomicInteger asked;
    private KeepAlives first;
    private KeepAlives second;
    private KeepAlives last;

    /** Three streams have had a response, and have then paused for 130 ms. */
    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend();
        asked = backend.holdAnswers(Future.succeededFuture());
        first = usedStream();
        second = usedStream();
        last = usedStream();
        assertThat(asked.getAndSet(0)).isEqualTo(3);
        nowMs += 130;
    }

    private KeepAlives usedStream() {
        Caller caller = new Caller("", "", "127.0.0.1", "http://localhost", 0, gone.future());
        KeepAlives stream = new KeepAlives(backend, caller, MessageStream.NONE, pacer);
        stream.receive(REQUEST);
        return stream;
    }

    @Test
    void pacedKeepAlivesGoTogetherAtTheEndOfThePeriod() {
        first.receive(REQUEST);
        nowMs += 20;
        second.receive(REQUEST);
        assertThat(asked).hasValue(0);
        assertThat(timers).extracting(Timer::delayMs).containsExactly(70L);

        timers.getFirst().task().run();

        assertThat(asked).hasValue(2);
    }

    @Test
    void aLoneClientNeverWaits() {
        for (int request = 1; request <= 3; request++) {
            last.receive(REQUEST);
            assertThat(asked).hasValue(request);
            nowMs += 500;
        }
    }

    @Test
    void theFirstRequestOfAStreamNeverWaits() {
        usedStream();

        assertThat(asked).hasValue(1);
    }

    @Test
    void aClientThatSendsAfterEachResponseNeverWaits() {
        KeepAlives busy = usedStream();
        usedStream();
        nowMs += KeepAlivePacer.PERIOD_MS - 1;

        busy.receive(REQUEST);

        assertThat(asked).hasValue(3);
    }

    @Test
    void aLeaseThatEndsSoonNeverWaits() {
        leaseLeftMs--;

        first.receive(REQUEST);

        assertThat(asked).hasValue(1);
    }

    @Test
    void nothingWaitsWhileTheShardsTimeMayBeOld() {
        nowMs += KeepAlivePacer.OTHER_STREAM_MS_MAX;

        first.receive(REQUEST);

        assertThat(asked).hasValue(1);
    }

    @Test
    void aFurtherRequestEndsTheWait() {
        first.receive(REQUEST);

        first.receive(REQUEST);
        assertThat(asked).hasValue(2);

        timers.getFirst().task().run();
        assertThat(asked).hasValue(2);
    }

    @Test
    void theEndOfTheRequestsEndsTheWait() {
        first.receive(REQUEST);

        first.end();

        assertThat(asked).hasValue(1);
    }

    @Test
    void aWaitingKeepAliveIsNotLostWithItsClient() {
        first.receive(REQUEST);

        gone.complete();

        assertThat(asked).hasValue(1);
    }
}
