package dev.ashlar.store.api;

import java.util.Optional;
import java.util.function.Consumer;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.access.answer.BodyForm;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.access.load.MemoryWait;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/**
 * Reads the body of a request.
 *
 * <ol>
 *   <li>A Content-Length above the limit is refused before a byte is read; a chunked body as soon as it is longer.
 *   <li>The memory for the body and its parsed form is reserved first, and stays reserved until the response ends. A request
 *       waits for room. A chunked one reserves chunk by chunk; without room it waits for the most that it may need.
 *   <li>A slow body gives back the memory for what has not arrived, and reserves it chunk by chunk. If a chunk finds no room,
 *       the request waits again. It holds memory meanwhile, so only the time limit of that wait prevents a deadlock.
 *   <li>A body that ends early, or a client that goes away, leaves nothing behind: neither callback is called.
 * </ol>
 *
 * <p>On the event loop of the request.
 */
public final class BodyReader {
    /** A value exists as itself and in its command. Other bodies are parsed in between. */
    private static final int VALUE_COPIES = 2;

    private static final int BODY_COPIES = 3;
    /** What Netty and Vert.x read ahead for a request that is paused. */
    private static final int READ_AHEAD_BYTES = 128 << 10;
    /** A body up to this size usually arrives in one chunk, and is not watched before that. */
    private static final int SMALL_BYTES = 16 << 10;

    /** A body is slow if less than this arrives in {@link #PACE_MS}. */
    private static final int PACE_BYTES = 64 << 10;

    private static final long PACE_MS = 500;

    /** A body has stalled unless it grows by this fraction in some seconds, so that a trickle cannot hold much memory. */
    private static final int PROGRESS_DIVISOR = 512;

    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final int valueBytesMax;

    BodyReader(Vertx vertx, int valueBytesMax) {
        this.vertx = vertx;
        this.valueBytesMax = valueBytesMax;
    }

    /** Reads a value. Calls exactly one of the two, or neither when the client goes away first. */
    public void read(HttpServerRequest request, Consumer<byte[]> whole, Consumer<ApiException> refused) {
        new Reading(request, valueBytesMax, "the value", VALUE_COPIES, whole, refused).start();
    }

    /** The same for a body with a limit of its own. */
    void read(HttpServerRequest request, int bytesMax, Consumer<byte[]> whole, Consumer<ApiException> refused) {
        new Reading(request, bytesMax, "the body", BODY_COPIES, whole, refused).start();
    }

    /** Answers that the request is refused although its body is not read: the connection ends with the answer. */
    public void refuse(HttpServerRequest request, Consumer<ApiException> refused, ApiException problem) {
        ProblemAnswer.discardBody(vertx, request);
        refused.accept(problem);
    }

    /** Lets a client go on that waits for 100 before it sends its body. */
    static void invite(HttpServerRequest request) {
        String expect = request.getHeader(HttpHeaders.EXPECT);
        if (expect != null && expect.equalsIgnoreCase("100-continue")) {
            request.response().writeContinue();
        }
    }

    /** The Content-Length; 0 without one. */
    private static long lengthOf(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        try {
            return length == null ? 0 : Long.parseLong(length);
        } catch (NumberFormatException beyondLong) {
            return Long.MAX_VALUE;
        }
    }

    private final class Reading {
        private final HttpServerRequest request;
        private final int bytesMax;
        private final String what;
        private final int copies;
        private final Consumer<byte[]> whole;
        private final Consumer<ApiException> refused;
        private Reservation memory;
        /** Null before the first byte, and after the end. */
        private Buffer buffer;

        private int length;
        private long receivedAtProgress;
        private long paceTimer = NO_TIMER;
        private boolean isSlow;
        private boolean isEvictable;
        private boolean isOver;

        Reading(
                HttpServerRequest request,
                int bytesMax,
                String what,
                int copies,
                Consumer<byte[]> whole,
                Consumer<ApiException> refused) {
            this.request = request;
            this.bytesMax = bytesMax;
            this.what = what;
            this.copies = copies;
            this.whole = whole;
            this.refused = refused;
        }

        void start() {
            Optional<ApiException> unreadable = BodyForm.refusal(request);
            if (unreadable.isPresent() || lengthOf(request) > bytesMax) {
                stop(unreadable.orElseGet(this::tooLarge));
                return;
            }
            length = (int) lengthOf(request);
            Account account = ConnectionMemory.of(request).account();
            long amount = (long) copies * length;
            account.tryReserve(Resource.REQUEST_BYTES, amount)
                    .ifPresentOrElse(this::receive, () -> await(amount, this::receive));
        }

        private void await(long amount, Consumer<Reservation> granted) {
            Account account = ConnectionMemory.of(request).account();
            Optional<Reservation> readAhead = account.tryReserveQueued(
                    length == 0 ? 2L * received() + READ_AHEAD_BYTES : Math.min(length, READ_AHEAD_BYTES));
            if (readAhead.isEmpty()) {
                stop(MemoryWait.refusal());
                return;
            }
            request.pause();
            Future<Reservation> reserved = MemoryWait.reserve(account, Resource.REQUEST_BYTES, amount);
            reserved.onComplete(done -> {
                readAhead.get().close();
                if (isOver || request.response().closed()) {
                    reserved.onSuccess(Reservation::close);
                    return;
                }
                reserved.onSuccess(granted::accept).onFailure(late -> stop(MemoryWait.refusal()));
                request.resume();
            });
        }

        private void receive(Reservation reserved) {
            memory = reserved;
            ConnectionMemory.of(request).holdUntilEnd(reserved);
            ConnectionMemory.of(request).receiving();
            if (length > SMALL_BYTES) {
                evictWhenStalled();
                watchPace();
            }
            invite(request);
            request.exceptionHandler(broken -> drop());
            request.handler(this::more);
            request.endHandler(end -> end());
        }

        private int received() {
            return buffer == null ? 0 : buffer.length();
        }

        private void watchPace() {
            int before = received();
            paceTimer = vertx.setTimer(PACE_MS, fired -> {
                if (received() - before >= PACE_BYTES) {
                    watchPace();
                } else {
                    isSlow = true;
                    buffer = buffer == null ? null : Buffer.buffer(received()).appendBuffer(buffer);
                    memory.resize((long) copies * received());
                }
            });
        }

        /** The client cannot send while its request waits, which is no stall. */
        private void awaitRest() {
            memory.keep();
            if (length == 0) {
                // The chunks so far count as queued meanwhile.
                memory.resize(0);
            }
            await((long) copies * (length == 0 ? bytesMax : length) - memory.amount(), rest -> {
                memory.absorb(rest);
                evictWhenStalled();
                watchPace();
            });
        }

        private void evictWhenStalled() {
            isEvictable = true;
            Context context = vertx.getOrCreateContext();
            memory.evictWhenStalled(() -> context.runOnContext(now -> stop(new ApiException(
                    ErrorCode.TOO_MANY_REQUESTS,
                    what + " arrives too slowly, and other requests need its memory. Nothing was changed",
                    1_000))));
        }

        private void more(Buffer chunk) {
            if (isOver) {
                return;
            }
            long received = (long) received() + chunk.length();
            long missing = copies * received - memory.amount();
            if (received > bytesMax) {
                stop(tooLarge());
            } else if (missing <= 0 || memory.tryGrow(missing)) {
                append(chunk);
            } else {
                append(chunk);
                awaitRest();
            }
        }

        private void append(Buffer chunk) {
            if (buffer == null && chunk.length() == length) {
                buffer = chunk;
                return;
            }
            buffer = (buffer == null ? Buffer.buffer(isSlow ? 0 : length) : buffer).appendBuffer(chunk);
            if (!isEvictable) {
                evictWhenStalled();
            } else if (received() - receivedAtProgress > receivedAtProgress / PROGRESS_DIVISOR) {
                receivedAtProgress = received();
                memory.progressed();
            }
        }

        private void end() {
            if (!isOver) {
                byte[] bytes = buffer == null ? new byte[0] : buffer.getBytes();
                drop();
                if (isEvictable) {
                    memory.keep();
                }
                if (length == 0 && bytes.length > 0) {
                    memory.resize((long) copies * bytes.length);
                }
                ConnectionMemory.of(request).received();
                whole.accept(bytes);
            }
        }

        private void stop(ApiException problem) {
            if (!isOver) {
                drop();
                refuse(request, refused, problem);
            }
        }

        private void drop() {
            isOver = true;
            buffer = null;
            if (paceTimer != NO_TIMER) {
                vertx.cancelTimer(paceTimer);
            }
        }

        private ApiException tooLarge() {
            return new ApiException(
                    ErrorCode.VALUE_TOO_LARGE, what + " has more than " + bytesMax + " bytes, which is the limit");
        }
    }
}
