package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.MessageLite;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Headers;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.Buffer;
import okio.BufferedSource;

/** A gRPC client for calls with one request, and one response or a stream of them. Calls may run concurrently. */
public final class Grpc implements AutoCloseable {
    /**
     * Maximum size in bytes of a unary response. A larger one fails the call with {@link TooLargeException}, so that
     * the caller can retry a range request with fewer keys.
     */
    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    /** Maximum size of one field of a streamed message, such as a watch event. */
    private static final int STREAMED_BYTES_MAX = 48 << 20;

    private static final int PIECE_BYTES = 256 << 10;
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;
    private static final int PREFIX_BYTES = 5;
    private static final MediaType TYPE = MediaType.get("application/grpc");
    /**
     * Interval of HTTP/2 pings, which keep an idle stream open through load balancers. etcd closes a connection that
     * pings more often than every 5 s.
     */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(20);

    /** Thrown when the server ends a call with a gRPC error status. */
    public static final class StatusException extends IOException {
        static final int UNKNOWN = 2;
        static final int DEADLINE_EXCEEDED = 4;
        static final int PERMISSION_DENIED = 7;
        static final int RESOURCE_EXHAUSTED = 8;
        static final int UNIMPLEMENTED = 12;
        static final int UNAVAILABLE = 14;
        static final int UNAUTHENTICATED = 16;

        private static final long serialVersionUID = 1;

        private final int code;

        StatusException(int code, String message) {
            super(message);
            this.code = code;
        }

        public int code() {
            return code;
        }
    }

    /** Thrown when a response exceeds its size limit. */
    static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1;

        TooLargeException(int bytesMax) {
            super("a response exceeds " + (bytesMax >> 20) + " MiB");
        }
    }

    /**
     * A chunk of one protobuf message, cut between fields, and whether it is the last chunk. A large message is read in
     * chunks so that it is never in memory as a whole.
     */
    record Piece(byte[] fields, boolean endsMessage) {}

    private final URI server;
    private final OkHttpClient calls;
    /**
     * Client for streams. It has its own connection, so that unread stream messages never use up the flow-control
     * window of unary calls.
     */
    private final OkHttpClient streams;

    /** Creates a client. The timeout applies to connecting and to each read or write. */
    Grpc(URI server, ClientTls tls, Duration timeout) {
        this(server, tls, timeout, true);
    }

    /** Creates a client that reports every lost connection. An empty {@code caFile} selects the system's CAs. */
    public static Grpc withoutRetries(URI server, String caFile, Duration timeout) {
        return new Grpc(server, ClientTls.of(caFile, "", ""), timeout, false);
    }

    private Grpc(URI server, ClientTls tls, Duration timeout, boolean retries) {
        OkHttpClient.Builder client = new OkHttpClient.Builder()
                .retryOnConnectionFailure(retries)
                .proxy(Proxy.NO_PROXY)
                .socketFactory(new NoDelaySockets())
                .followRedirects(false)
                .connectTimeout(timeout)
                .readTimeout(timeout)
                .writeTimeout(timeout);
        if (server.getScheme().equals("https")) {
            client.sslSocketFactory(tls.context().getSocketFactory(), tls.trust());
        } else {
            client.protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
        }
        this.server = server;
        this.calls = client.build();
        this.streams = client.connectionPool(new ConnectionPool())
                .pingInterval(PING_INTERVAL)
                .build();
    }

    /**
     * Makes a unary call and returns its encoded response.
     *
     * @param method such as {@code etcdserverpb.KV/Range}
     * @param token etcd's auth token; empty for none
     */
    public byte[] call(String method, String token, MessageLite request) throws IOException {
        try (Stream responses =
                new Stream(calls.newCall(request(method, token, request.toByteArray())), RESPONSE_BYTES_MAX)) {
            byte[] response = responses.next().orElseThrow(() -> new IOException("the response is missing"));
            if (responses.next().isPresent()) {
                throw new IOException("there is more than one response");
            }
            return response;
        }
    }

    /** Prepares a streaming call. The request is sent by the first {@link Stream#nextPiece}. */
    Stream stream(String method, String token, MessageLite request) {
        return new Stream(streams.newCall(request(method, token, request.toByteArray())), STREAMED_BYTES_MAX);
    }

    private Request request(String method, String token, byte[] message) {
        byte[] body = ByteBuffer.allocate(PREFIX_BYTES + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        Request.Builder request = new Request.Builder()
                .url(server + "/" + method)
                .header("te", "trailers")
                .header("accept-encoding", "identity")
                // The "hasleader" header makes an etcd member that has no Raft leader fail the call instead of hanging.
                .header("hasleader", "true")
                .post(RequestBody.create(body, TYPE));
        return (token.isEmpty() ? request : request.header("token", token)).build();
    }

    @Override
    public void close() {
        calls.connectionPool().evictAll();
        streams.connectionPool().evictAll();
    }

    /** Reader for the response messages of one gRPC call. */
    static final class Stream implements AutoCloseable {
        private final Call call;
        private final int bytesMax;
        private Optional<Response> response = Optional.empty();
        /** Number of bytes of the current message that have not been read yet. */
        private long unread;

        private Stream(Call call, int bytesMax) {
            this.bytesMax = bytesMax;
            this.call = call;
        }

        /** Waits for the next response; empty when the call has ended without an error. */
        private Optional<byte[]> next() throws IOException {
            if (!beginMessage()) {
                return Optional.empty();
            }
            if (unread > bytesMax) {
                throw new TooLargeException(bytesMax);
            }
            return Optional.of(body().readByteArray(unread));
        }

        /**
         * Reads about 256 KiB of whole protobuf fields from the response stream, stopping early at the end of a
         * message. This avoids holding a large message in memory. Returns empty when the gRPC call has ended.
         */
        Optional<Piece> nextPiece() throws IOException {
            if (unread == 0 && !beginMessage()) {
                return Optional.empty();
            }
            Buffer fields = new Buffer();
            while (fields.size() < Math.min(unread, PIECE_BYTES)) {
                long type = copyVarint(fields) & 7;
                long value = copyVarint(fields);
                long length = type == LENGTH_DELIMITED ? value : 0;
                if ((type != VARINT && type != LENGTH_DELIMITED) || length < 0 || length > unread - fields.size()) {
                    throw new IOException("a protobuf message is malformed");
                }
                if (length > bytesMax) {
                    throw new TooLargeException(bytesMax);
                }
                body().readFully(fields, length);
            }
            unread -= fields.size();
            return Optional.of(new Piece(fields.readByteArray(), unread == 0));
        }

        private long copyVarint(Buffer to) throws IOException {
            long number = 0;
            for (int shift = 0; shift < Long.SIZE; shift += 7) {
                byte next = body().readByte();
                to.writeByte(next);
                number |= (long) (next & 0x7f) << shift;
                if (next >= 0) {
                    return number;
                }
            }
            throw new IOException("a protobuf message is malformed");
        }

        private BufferedSource body() {
            return response.orElseThrow().body().source();
        }

        /** Reads the length of the next message. Returns false when the call has ended without an error. */
        private boolean beginMessage() throws IOException {
            if (response.isEmpty()) {
                response = Optional.of(call.execute());
                if (!response.get().header("content-type", "").startsWith("application/grpc")) {
                    throw new StatusException(
                            response.get().code() >= 502 ? StatusException.UNAVAILABLE : StatusException.UNKNOWN,
                            "HTTP status " + response.get().code() + ", and no gRPC");
                }
            }
            BufferedSource body = body();
            if (body.exhausted()) {
                // In a trailers-only response, the gRPC status is in the headers.
                Headers headers = response.get().headers();
                checkStatus(headers.get("grpc-status") == null ? response.get().trailers() : headers);
                return false;
            }
            body.skip(1); // Skip the compression flag: the request did not offer compression.
            unread = Integer.toUnsignedLong(body.readInt());
            return true;
        }

        private static void checkStatus(Headers trailers) throws IOException {
            String status = trailers.get("grpc-status");
            if (status == null || !status.matches("\\d{1,2}")) {
                throw new IOException("the response has no gRPC status");
            }
            if (!status.equals("0")) {
                String message = Optional.ofNullable(trailers.get("grpc-message"))
                        .orElse("gRPC status " + status)
                        .replaceAll("%(?!\\p{XDigit}{2})", "%25")
                        .replace("+", "%2B");
                throw new StatusException(Integer.parseInt(status), URLDecoder.decode(message, StandardCharsets.UTF_8));
            }
        }

        @Override
        public void close() {
            response.ifPresent(Response::close);
        }
    }
}
