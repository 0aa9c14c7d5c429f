package dev.ashlar.store.api;

import java.util.Arrays;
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
 * Reads the body of a request within a size limit and the memory budget.
 *
 * <ol>
 *   <li>A Content-Length above the limit is refused before a byte is read, and a chunked body as soon as it exceeds the
 *       limit.
 *   <li>Memory for the body and its parsed form is reserved first, and stays reserved until the response ends. If none
 *       is free, the request waits. For a body of unknown length, memory is reserved as each chunk arrives; if that
 *       fails, the request waits until there is enough for a body at the size limit.
 *   <li>If the client uploads slowly, the memory for the bytes that have not arrived is released, and reserved again as
 *       they arrive. If that fails, the request waits while it holds memory. Such requests can block each other until
 *       one of them times out.
 *   <li>If the body ends early or the client disconnects, the memory is released and neither callback is called.
 * </ol>
 *
 * <p>Runs on the event loop of the request.
 */
public final class BodyReader {
    /**
     * Number of copies of a put's value in memory: one in the request body, and one in the Raft command. Other request
     * bodies need a third copy for their parsed form.
     */
    private static final int VALUE_COPIES = 2;

    private static final int BODY_COPIES = 3;
    /**
     * Estimate of the most bytes that Netty and Vert.x buffer for a paused request. They are charged to the memory
     * budget while the request waits.
     */
    private static final int READ_AHEAD_BYTES = 128 << 10;
    /**
     * A body up to this size usually arrives in one chunk, so no timer checks its upload speed. If such an upload
     * stalls partway, the memory budget still aborts it when other requests need its memory.
     */
    private static final int SMALL_BYTES = 16 << 10;

    /**
     * An upload counts as slow if fewer bytes than this arrive in {@link #PACE_MS}. The memory that was reserved for
     * the rest of its body is then released.
     */
    private static final int PACE_BYTES = 64 << 10;

    private static final long PACE_MS = 500;

    /**
     * An upload counts as stalled if the bytes received so far do not grow by more than 1/512 within five seconds: at 1
     * MiB, by 2 KiB. A stalled upload can be aborted to free its memory. Without a minimum growth, a client could hold
     * that memory by sending a byte every few seconds.
     */
    private static final int PROGRESS_DIVISOR = 512;

    private static final long NO_TIMER = -1;
    private static final byte[] NOTHING = {};

    private final Vertx vertx;
    private final int valueBytesMax;

    BodyReader(Vertx vertx, int valueBytesMax) {
        this.vertx = vertx;
        this.valueBytesMax = valueBytesMax;
    }

    /**
     * Reads the request body of a put, which is the value to store. Passes the value to {@code whole} or an error to
     * {@code refused}, unless the client disconnects first.
     */
    public void read(HttpServerRequest request, Consumer<byte[]> whole, Consumer<ApiException> refused) {
        new Reading(request, valueBytesMax, "the value", VALUE_COPIES, whole, refused).start();
    }

    /**
     * Reads a request body of at most {@code bytesMax} bytes. Passes the body to {@code whole} or an error to
     * {@code refused}, unless the client disconnects first.
     */
    void read(HttpServerRequest request, int bytesMax, Consumer<byte[]> whole, Consumer<ApiException> refused) {
        new Reading(request, bytesMax, "the body", BODY_COPIES, whole, refused).start();
    }

    /** Discards the unread request body, and passes the error to the callback that sends the error response. */
    public void refuse(HttpServerRequest request, Consumer<ApiException> refused, ApiException problem) {
        ProblemAnswer.discardBody(vertx, request);
        refused.accept(problem);
    }

    /** Sends {@code 100 Continue} if the request has {@code Expect: 100-continue}. */
    static void sendContinue(HttpServerRequest request) {
        String expect = request.getHeader(HttpHeaders.EXPECT);
        if (expect != null && expect.equalsIgnoreCase("100-continue")) {
            request.response().writeContinue();
        }
    }

    /** Returns the request's {@code Content-Length}, or 0 if that header is absent. */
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
        /** Begins with the bytes received so far. A body of known length fills it, and is passed on without a copy. */
        private byte[] buffer = NOTHING;

        private int received;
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
                    length == 0 ? 2L * received + READ_AHEAD_BYTES : Math.min(length, READ_AHEAD_BYTES));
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
            sendContinue(request);
            request.exceptionHandler(broken -> drop());
            request.handler(this::more);
            request.endHandler(end -> end());
        }

        private void watchPace() {
            int before = received;
            paceTimer = vertx.setTimer(PACE_MS, fired -> {
                if (received - before >= PACE_BYTES) {
                    watchPace();
                } else {
                    isSlow = true;
                    buffer = Arrays.copyOf(buffer, received);
                    memory.resize((long) copies * received);
                }
            });
        }

        /**
         * Pauses the request until memory for the rest of its body is reserved. The server causes this pause, so the
         * upload is not aborted as too slow in the meantime.
         */
        private void awaitRest() {
            memory.keep();
            if (length == 0) {
                // A body of unknown length has outgrown its memory reservation. Release the reservation before waiting
                // for a larger one, so that two uploads cannot block each other. Meanwhile, the bytes already received
                // count against the memory budget for watches and locks instead of the one for request bodies.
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
            long total = (long) received + chunk.length();
            long missing = copies * total - memory.amount();
            if (total > bytesMax) {
                stop(tooLarge());
            } else if (missing <= 0 || memory.tryGrow(missing)) {
                append(chunk);
            } else {
                append(chunk);
                awaitRest();
            }
        }

        private void append(Buffer chunk) {
            int total = received + chunk.length();
            if (total > buffer.length) {
                long doubled = Math.min(2L * buffer.length, length == 0 ? bytesMax : length);
                buffer = Arrays.copyOf(buffer, (int) Math.max(total, isSlow || length == 0 ? doubled : length));
            }
            chunk.getBytes(buffer, received);
            received = total;
            if (chunk.length() == length) {
                return;
            }
            if (!isEvictable) {
                evictWhenStalled();
            } else if (received - receivedAtProgress > receivedAtProgress / PROGRESS_DIVISOR) {
                receivedAtProgress = received;
                memory.progressed();
            }
        }

        private void end() {
            if (!isOver) {
                byte[] bytes = received == buffer.length ? buffer : Arrays.copyOf(buffer, received);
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
            buffer = NOTHING;
            received = 0;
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
