package dev.ashlar.etcd.http;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.core.Future;
import io.vertx.core.Promise;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

/** A request of HTTP/2. Its response may begin before its body has ended, and may have trailers. */
public final class Http2Stream implements Exchange {
    /** Unsent bytes from which the client has too much to read: of this stream, or of its whole connection. */
    private static final int FULL_BYTES = 64 << 10;

    private static final int CONNECTION_FULL_BYTES = 1 << 20;

    /** Least credit that is worth a frame. */
    static final int CREDIT_BYTES = Http2Connection.STREAM_WINDOW_BYTES / 2;

    /** The stream, its call and its service, measured without compressed references. */
    private static final int OBJECT_BYTES = 1_700;

    private static final int HEADER_BYTES = 128;

    private static final Runnable NOTHING = () -> {};

    /** A part of the response that waits for the client, and the bytes that it has reserved. */
    private record Part(ByteBuffer bytes, int reserved, Runnable done) {}

    private final Http2Connection connection;
    private final FrameWriter frames;
    private final Outbox outbox;
    private final int id;
    private final int heapBytes;
    private final Http2Headers headers;
    private final Origin origin;
    private final BodyMemory bodyMemory;
    private final Inbox inbox;
    private final Unsent memory;
    private final Promise<Void> gone = Promise.promise();
    private Account account;
    private Runnable noRoom = NOTHING;
    private Consumer<Inbox> reader = unread -> {};
    /** Received bytes, less the credit that the client has got beyond the initial window. */
    private int received;

    private final Queue<Part> unsent = new ArrayDeque<>(1);
    private long unsentBytes;
    private long window;
    private Runnable whenRead = () -> {};
    private Optional<HeaderBlock> trailers = Optional.empty();
    /** Whether the reader itself holds requests back while unsent responses fill the budget. */
    private boolean hasBackpressure;

    private boolean hasData;

    private boolean isEnded;
    private boolean isClosed;

    Http2Stream(Http2Connection connection, int id, Http2Headers headers, Origin origin, int window, int heapBytes) {
        this.heapBytes = heapBytes;
        this.connection = connection;
        this.frames = connection.frames();
        this.outbox = connection.outbox();
        this.id = id;
        this.headers = headers;
        this.origin = origin;
        this.window = window;
        this.account = connection.budget().anonymous();
        this.bodyMemory = new BodyMemory(account, new Backpressure());
        this.inbox = new Inbox(bodyMemory);
        // With this code the call does not look refused, and etcd's client begins a watch again.
        this.memory = new Unsent(account, () -> evict(Http2Error.INTERNAL_ERROR));
    }

    /** Heap of an open stream with these headers, without its bodies. */
    static int heapBytes(Http2Headers headers) {
        int bytes = OBJECT_BYTES;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            bytes += HEADER_BYTES
                    + header.getKey().length()
                    + 2 * header.getValue().length();
        }
        return bytes;
    }

    private void evict(Http2Error error) {
        connection.later(() -> {
            if (!isClosed) {
                reset(error);
            }
        });
    }

    @Override
    public Account account() {
        return account;
    }

    @Override
    public void charge(Account payer, Runnable refuse) {
        account = payer;
        noRoom = refuse;
        bodyMemory.charge(payer);
        memory.charge(payer);
    }

    // ---- The request

    @Override
    public String method() {
        return headers.method().toString();
    }

    @Override
    public String path() {
        String whole = headers.path().toString();
        int query = whole.indexOf('?');
        return query < 0 ? whole : whole.substring(0, query);
    }

    @Override
    public String query() {
        String whole = headers.path().toString();
        int query = whole.indexOf('?');
        return query < 0 ? "" : whole.substring(query + 1);
    }

    @Override
    public String header(String name) {
        return headers.get(name, "").toString();
    }

    @Override
    public Origin origin() {
        return origin;
    }

    /** Completes at the end of the response, too. */
    @Override
    public Future<Void> gone() {
        return gone.future();
    }

    @Override
    public Reservation takeBodyMemory() {
        return bodyMemory.take();
    }

    @Override
    public void hold() {
        // The inbox keeps the body.
    }

    /**
     * Has the body handed to a reader whenever more of it has come, and at its end. The reader takes what it can use.
     * The client gets credit only for bytes that were taken or are {@linkplain Inbox#expect expected}, so a reader that pauses
     * calls this method again to resume.
     */
    public void read(Consumer<Inbox> taker) {
        reader = taker;
        if (!isEnded && (inbox.size() > 0 || inbox.isComplete())) {
            deliver();
        }
    }

    @Override
    public void read(int bytesMax, Consumer<byte[]> whole, Runnable tooLong) {
        read(body -> {
            if (body.size() > bytesMax) {
                tooLong.run();
            } else if (body.expectBody(header("content-length"), bytesMax) && body.isComplete()) {
                reader = again -> {};
                whole.accept(body.take(0, body.size()));
            }
        });
    }

    /** Declares that the request waits before its work while unsent responses fill the budget, so it need not be refused. */
    public void waitsForAdmission() {
        hasBackpressure = true;
    }

    boolean hasWholeRequest() {
        return inbox.isComplete();
    }

    /** @param length of the frame, with its padding */
    void receive(ByteBuf data, int length, boolean last) {
        received += length;
        hasData = true;
        if (last) {
            inbox.complete();
        }
        if (isEnded) {
            return;
        }
        // Short responses are not reserved in advance, so a client that reads none must not ask for more and more.
        // A stream of requests, such as keep-alives, has backpressure of its own and goes on.
        boolean isBackedUp =
                last && !hasBackpressure && outbox.queuedBytes() > 0 && !account.hasRoom(Resource.RESPONSE_BYTES);
        if (!isBackedUp && inbox.add(data)) {
            deliver();
        } else {
            refuse();
        }
    }

    private void deliver() {
        int before = inbox.size();
        reader.accept(inbox);
        hasBackpressure |= inbox.size() < before;
        if (inbox.settle()) {
            grantCredit();
        } else {
            refuse();
        }
    }

    /** Lets the client send the expected message, and one window more. */
    void grantCredit() {
        if (hasData && !isEnded && !inbox.isComplete() && !bodyMemory.isPaused()) {
            int wanted = bodyMemory.expected() + Http2Connection.STREAM_WINDOW_BYTES - inbox.size();
            int more = wanted - (connection.initialWindow() - received);
            if (more >= CREDIT_BYTES) {
                frames.windowUpdate(id, more);
                received -= more;
            }
        }
    }

    private void refuse() {
        noRoom.run();
        if (!isEnded) {
            reset(Http2Error.ENHANCE_YOUR_CALM);
        }
    }

    // ---- The response

    @Override
    public void answer(int status, String contentType, byte[] body) {
        begin(HeaderBlock.of(
                ":status", Integer.toString(status),
                "content-type", contentType,
                "content-length", Integer.toString(body.length)));
        if (!method().equals("HEAD")) {
            write(body);
        }
        end();
    }

    @Override
    public void begin(String contentType) {
        begin(HeaderBlock.of(":status", "200", "content-type", contentType));
    }

    public void begin(HeaderBlock head) {
        if (!isEnded) {
            frames.headers(id, head, false);
        }
    }

    @Override
    public void write(byte[] part) {
        write(ByteBuffer.wrap(part));
    }

    /** Writes a slice of an array, and takes it over. The budget counts the whole array. */
    public void write(ByteBuffer part) {
        write(part, part.capacity(), NOTHING);
    }

    @Override
    public void writeShared(byte[] part, Runnable done) {
        write(ByteBuffer.wrap(part), 0, done);
    }

    private void write(ByteBuffer part, int ownBytes, Runnable done) {
        boolean hasRoom = !isEnded && unsent.isEmpty();
        while (hasRoom && part.hasRemaining()) {
            hasRoom = send(part) > 0;
        }
        if (isEnded || !part.hasRemaining()) {
            done.run();
            return;
        }
        // A part stays in memory until its last byte has left.
        Part waiting = new Part(part, ownBytes + Unsent.PART_OVERHEAD_BYTES, done);
        memory.add(waiting.reserved());
        unsent.add(waiting);
        queued(part.remaining());
        awaitRoom();
    }

    /** Sends one frame, as far as there is room. Returns its size. */
    private int send(ByteBuffer part) {
        int length = outbox.take(Math.min(window, part.remaining()));
        if (length > 0) {
            window -= length;
            frames.data(id, account, part.array(), part.arrayOffset() + part.position(), length);
            part.position(part.position() + length);
        }
        return length;
    }

    private void queued(long difference) {
        unsentBytes += difference;
        outbox.queued(difference);
    }

    private void release(Part part) {
        memory.remove(part.reserved());
        part.done().run();
    }

    private void awaitRoom() {
        if (window > 0 && !unsent.isEmpty()) {
            outbox.await(this);
        }
    }

    /** Sends one frame of the unsent parts. */
    void sendFrame() {
        int length = send(unsent.element().bytes());
        queued(-length);
        if (length > 0) {
            memory.progressed();
        }
        if (!unsent.element().bytes().hasRemaining()) {
            release(unsent.remove());
        }
        if (!unsent.isEmpty()) {
            awaitRoom();
        } else if (isEnded) {
            finish();
        } else {
            whenRead.run();
        }
    }

    /** Returns false when the window would be larger than the protocol permits. */
    boolean widen(int difference) {
        window += difference;
        awaitRoom();
        return window <= Integer.MAX_VALUE;
    }

    @Override
    public boolean isFull() {
        return unsentBytes >= FULL_BYTES || (unsentBytes > 0 && outbox.queuedBytes() >= CONNECTION_FULL_BYTES);
    }

    @Override
    public void whenRead(Runnable task) {
        whenRead = task;
    }

    /** Ends the response with trailers, or with its only headers when it has not begun. */
    public void end(HeaderBlock last) {
        if (!isEnded) {
            trailers = Optional.of(last);
            end();
        }
    }

    @Override
    public void end() {
        if (!isEnded) {
            isEnded = true;
            inbox.clear();
            if (unsent.isEmpty()) {
                finish();
            }
        }
    }

    private void finish() {
        if (trailers.isPresent()) {
            frames.headers(id, trailers.get(), true);
        } else {
            frames.end(id);
        }
        if (!inbox.isComplete()) {
            // The client need not send the rest.
            frames.reset(id, Http2Error.NO_ERROR);
        }
        close();
    }

    // ---- The end

    /** gRPC's clients report this code as {@code Unavailable}, on which they repeat a read. */
    @Override
    public void abort() {
        evict(Http2Error.REFUSED_STREAM);
    }

    /** Ends the stream at once, and tells the client. */
    void reset(Http2Error error) {
        frames.reset(id, error);
        close();
    }

    /** Ends the stream at once, and drops what was not sent. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            isEnded = true;
            inbox.clear();
            queued(-unsentBytes);
            while (!unsent.isEmpty()) {
                release(unsent.remove());
            }
            outbox.forget(this);
            connection.closed(id, heapBytes);
            gone.complete();
        }
    }

    /** Backpressure by the window of this stream, so that the other streams of the connection go on. */
    private final class Backpressure implements BodyMemory.Source {
        @Override
        public void later(Runnable task) {
            connection.later(task);
        }

        @Override
        public ScheduledExecutorService timers() {
            return connection.timers();
        }

        @Override
        public long receivedBytes() {
            return connection.receivedBytes();
        }

        @Override
        public int pause() {
            connection.countWaiting(1);
            return 0;
        }

        @Override
        public void resume() {
            connection.countWaiting(-1);
            connection.later(() -> {
                if (!isEnded) {
                    deliver();
                }
            });
        }

        @Override
        public boolean startReadAhead() {
            return connection.startReadAhead();
        }

        @Override
        public boolean isReadingAhead() {
            return connection.isReadingAhead();
        }

        @Override
        public void refuse() {
            Http2Stream.this.refuse();
        }

        @Override
        public void evict() {
            Http2Stream.this.evict(Http2Error.ENHANCE_YOUR_CALM);
        }
    }
}
