package dev.ashlar.etcd.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.GZIPInputStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.feed.EventBatch;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.HeaderBlock;
import dev.ashlar.etcd.http.Http2Stream;
import dev.ashlar.etcd.http.Inbox;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/** One call by gRPC, as its document PROTOCOL-HTTP2 specifies it. Requests may be compressed; responses never are. */
final class GrpcCodec implements Codec {
    static final String TYPE = "application/grpc";

    /** A longer message is refused while it comes or is inflated; up to this size it gets etcd's own error. */
    private static final int MESSAGE_BYTES_MAX = Checks.REQUEST_BYTES_MAX + (512 << 10);
    /** What stands before a message: whether it is compressed, and its length. */
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    /** A longer response needs several frames anyway, so it is not copied behind its prefix. */
    private static final int COPIED_BYTES_MAX = 16 << 10;

    /** Error texts may quote a client, and a block of headers must fit into one frame. */
    private static final int ERROR_CHARS_MAX = 2_048;

    /** Deflate encodes at most 258 bytes in two bits. */
    private static final int GZIP_RATIO_MAX = 1_032;

    private static final String GZIP = "gzip";
    private static final HexFormat PERCENT = HexFormat.of().withUpperCase();
    private static final HeaderBlock HEAD = HeaderBlock.of(":status", "200", "content-type", TYPE);
    private static final HeaderBlock OK = HeaderBlock.of("grpc-status", "0");

    private final Http2Stream stream;
    private Method method;
    private boolean hasAllRequests;
    private boolean hasBegun;
    private boolean isInMessage;

    GrpcCodec(Http2Stream stream) {
        this.stream = stream;
    }

    /** Whether a request is meant as gRPC, or as one of its relatives that {@link #method} refuses. */
    static boolean isFor(Exchange request) {
        return request instanceof Http2Stream && request.header("content-type").startsWith(TYPE);
    }

    @Override
    public Method method() {
        String type = stream.header("content-type");
        if (type.length() > TYPE.length() && "+;".indexOf(type.charAt(TYPE.length())) < 0) {
            throw EtcdError.NOT_GRPC.exception();
        }
        if (!stream.method().equals("POST")) {
            throw EtcdError.NOT_POST.exception();
        }
        method = Method.atGrpc(stream.path()).orElseThrow(EtcdError.NOT_SERVED::exception);
        String encoding = stream.header("grpc-encoding");
        if (!encoding.isEmpty() && !encoding.equals("identity") && !encoding.equals(GZIP)) {
            throw EtcdError.COMPRESSED.exception();
        }
        return method;
    }

    @Override
    public String metadata(String name) {
        return stream.header(name);
    }

    // ---- Requests

    @Override
    public void read(Receiver receiver) {
        if (method.by() == Method.By.LEADER) {
            stream.waitsForAdmission();
        }
        stream.read(body -> {
            try {
                if (hasAllRequests) {
                    return;
                }
                if (method.takesMany()) {
                    readMany(body, receiver);
                } else {
                    readOne(body, receiver);
                }
            } catch (EtcdException refused) {
                receiver.fail(refused);
            }
        });
    }

    private void readMany(Inbox body, Receiver receiver) {
        while (hasMessage(body)) {
            if (!receiver.isReady()) {
                return;
            }
            receiver.receive(take(body));
        }
        if (body.isComplete() && !hasAllRequests) {
            checkEnd(body);
            receiver.endOfRequests();
        } else if (body.size() >= PREFIX_BYTES && length(body) > Inbox.SHORT_BYTES) {
            body.expect(PREFIX_BYTES + length(body));
        }
    }

    /** Further messages are ignored, as in etcd. */
    private void readOne(Inbox body, Receiver receiver) {
        boolean hasMessage = hasMessage(body);
        if (body.size() > PREFIX_BYTES + MESSAGE_BYTES_MAX) {
            throw EtcdError.MESSAGE_TOO_LARGE.exception();
        }
        // Probes do not queue behind a burst.
        boolean isExempt = method.by() != Method.By.LEADER && hasMessage && body.size() <= Inbox.SHORT_BYTES;
        boolean hasMemory = isExempt || body.size() < PREFIX_BYTES || body.expect(bytesMax(body));
        if (!hasMemory || !body.isComplete()) {
            return;
        }
        if (!hasMessage) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
        Message request = take(body);
        while (hasMessage(body)) {
            var unused = body.take(PREFIX_BYTES + length(body), 0);
        }
        checkEnd(body);
        receiver.receive(request);
        receiver.endOfRequests();
    }

    /** The most that the body of a unary call may come to, as far as its start tells. */
    private static int bytesMax(Inbox body) {
        long inflated = body.number(0, 1) == 0 ? length(body) : inflatedBytes(body);
        boolean hasMore = body.size() > PREFIX_BYTES + length(body);
        return PREFIX_BYTES + (hasMore ? MESSAGE_BYTES_MAX : (int) Math.min(inflated, MESSAGE_BYTES_MAX));
    }

    /** A whole gzip message ends with its inflated size. Admission corrects the reservation if that size is wrong. */
    private static long inflatedBytes(Inbox body) {
        int length = length(body);
        if (!hasMessage(body) || length < Integer.BYTES) {
            return (long) length * GZIP_RATIO_MAX;
        }
        int trailer = (int) body.number(PREFIX_BYTES + length - Integer.BYTES, Integer.BYTES);
        return Math.max(length, Integer.toUnsignedLong(Integer.reverseBytes(trailer)));
    }

    private void checkEnd(Inbox body) {
        hasAllRequests = true;
        if (body.size() > 0) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
    }

    private static boolean hasMessage(Inbox body) {
        return body.size() >= PREFIX_BYTES && body.size() >= PREFIX_BYTES + length(body);
    }

    private static int length(Inbox body) {
        long length = body.number(1, Integer.BYTES);
        if (length > MESSAGE_BYTES_MAX) {
            throw EtcdError.MESSAGE_TOO_LARGE.exception();
        }
        return (int) length;
    }

    private Message take(Inbox body) {
        long compression = body.number(0, 1);
        if (compression != 0
                && (compression != 1 || !stream.header("grpc-encoding").equals(GZIP))) {
            throw EtcdError.COMPRESSED.exception();
        }
        byte[] message = body.take(PREFIX_BYTES, length(body));
        try {
            return BoundedParser.parse(method, compression == 0 ? message : inflate(message));
        } catch (IOException broken) {
            throw EtcdError.NOT_A_REQUEST.exception();
        }
    }

    private static byte[] inflate(byte[] compressed) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            byte[] message = in.readNBytes(MESSAGE_BYTES_MAX + 1);
            if (message.length > MESSAGE_BYTES_MAX) {
                throw EtcdError.MESSAGE_TOO_LARGE.exception();
            }
            return message;
        }
    }

    // ---- Responses

    private void begin() {
        if (!hasBegun) {
            hasBegun = true;
            stream.begin(HEAD);
        }
    }

    @Override
    public void respond(ByteString response) {
        send(response);
        stream.end(OK);
    }

    @Override
    public void send(byte[] response) {
        send(UnsafeByteOperations.unsafeWrap(response));
    }

    private void send(ByteString response) {
        begin();
        boolean isCopied = response.size() <= COPIED_BYTES_MAX;
        ByteBuffer first = ByteBuffer.allocate(PREFIX_BYTES + (isCopied ? response.size() : 0))
                .put((byte) 0)
                .putInt(response.size());
        if (isCopied) {
            response.copyTo(first);
        }
        stream.write(first.array());
        if (!isCopied) {
            Answers.slicesOf(response).forEach(stream::write);
        }
    }

    @Override
    public void send(EventPart part) {
        begin();
        EventBatch events = part.events();
        if (part.isFirst()) {
            stream.write(prefixed(part.head(), part.totalBytes()));
        }
        if (events.isWorthSharing()) {
            stream.writeShared(events.encoded(), events.retain());
        } else {
            stream.write(events.encoded());
        }
    }

    @Override
    public Future<Void> send(MessagePart part) {
        begin();
        if (part.isFirst()) {
            stream.write(ByteBuffer.allocate(PREFIX_BYTES)
                    .putInt(1, (int) part.totalBytes())
                    .array());
        }
        isInMessage = !part.isLast();
        Answers.slicesOf(part.fields()).forEach(stream::write);
        return Future.succeededFuture();
    }

    /** The beginning of a message, which continues with {@code moreBytes} of other fields. */
    private static byte[] prefixed(Message head, int moreBytes) {
        int size = head.getSerializedSize();
        byte[] bytes = new byte[PREFIX_BYTES + size];
        ByteBuffer.wrap(bytes).putInt(1, size + moreBytes);
        try {
            head.writeTo(CodedOutputStream.newInstance(bytes, PREFIX_BYTES, size));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes;
    }

    @Override
    public void end(Optional<EtcdException> failure) {
        if (isInMessage) {
            stream.abort();
            return;
        }
        if (failure.isEmpty()) {
            begin();
            stream.end(OK);
            return;
        }
        EtcdError error = failure.get().error();
        String code = Integer.toString(error.code().number());
        String text = percentEncoded(failure.get().getMessage());
        if (hasBegun) {
            stream.end(HeaderBlock.of("grpc-status", code, "grpc-message", text));
            return;
        }
        String status =
                switch (error) {
                    case NOT_POST -> "405";
                    case NOT_GRPC -> "415";
                    default -> "200";
                };
        stream.end(HeaderBlock.of(
                ":status", status,
                "content-type", TYPE,
                "grpc-accept-encoding", GZIP,
                "grpc-status", code,
                "grpc-message", text));
    }

    static String percentEncoded(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte one : text.getBytes(StandardCharsets.UTF_8)) {
            if (encoded.length() >= ERROR_CHARS_MAX) {
                break;
            } else if (one >= ' ' && one <= '~' && one != '%') {
                encoded.append((char) one);
            } else {
                encoded.append('%').append(PERCENT.toHexDigits(one));
            }
        }
        return encoded.toString();
    }
}
