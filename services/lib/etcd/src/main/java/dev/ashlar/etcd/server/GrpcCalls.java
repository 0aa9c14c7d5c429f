package dev.ashlar.etcd.server;

import java.nio.ByteBuffer;
import java.util.Optional;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.http.HeaderBlock;
import dev.ashlar.etcd.http.Http2Stream;
import dev.ashlar.etcd.http.Inbox;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;

/** The gRPC side of etcd's API. Belongs to one event loop. */
final class GrpcCalls {
    static final String TYPE = "application/grpc";

    /** A longer message is refused while it comes; up to this size it gets etcd's own error. */
    private static final long MESSAGE_BYTES_MAX = Checks.REQUEST_BYTES_MAX + (512 << 10);
    /** What stands before a message: whether it is compressed, and its length. */
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private static final HeaderBlock HEAD = HeaderBlock.of(":status", "200", "content-type", TYPE);
    private static final HeaderBlock OK = HeaderBlock.of("grpc-status", "0");

    private final Calls calls;
    private final StreamCalls streams;

    GrpcCalls(Calls calls, StreamCalls streams) {
        this.calls = calls;
        this.streams = streams;
    }

    /** Refuses a call whose answer has not begun. */
    static void refuse(Http2Stream stream, EtcdError error) {
        new Answers(stream).end(Optional.of(error));
    }

    void handle(Http2Stream stream) {
        Answers answers = new Answers(stream);
        try {
            Method method = Method.atGrpc(stream.path()).orElseThrow(EtcdError.NOT_SERVED::exception);
            Caller caller = Callers.of(stream, stream.header("token"));
            StreamCalls.Requests requests = method.by() == Method.By.STREAM
                    ? streams.open(method, caller, answers)
                    : request -> calls.answer(method, request, caller).onComplete(answer -> {
                        if (answer.succeeded()) {
                            answers.send(answer.result());
                        }
                        answers.end(Optional.ofNullable(answer.cause()).map(Refusals::errorOf));
                    });
            stream.read(new Reader(method, requests, answers)::read);
        } catch (EtcdException refused) {
            answers.end(Optional.of(refused.error()));
        }
    }

    /** Reader of a call's requests. Most calls have exactly one. */
    private static final class Reader {
        private final Method method;
        private final StreamCalls.Requests requests;
        private final Answers answers;
        private boolean hasRequest;

        Reader(Method method, StreamCalls.Requests requests, Answers answers) {
            this.method = method;
            this.requests = requests;
            this.answers = answers;
        }

        void read(Inbox body) {
            try {
                while (hasMessage(body)) {
                    byte[] message = body.take(PREFIX_BYTES, (int) body.number(1, Integer.BYTES));
                    if (!hasRequest || method.takesMany()) {
                        hasRequest = true;
                        requests.receive(parse(message));
                    }
                }
                if (body.isComplete()) {
                    if (body.size() > 0 || (!hasRequest && !method.takesMany())) {
                        throw EtcdError.NOT_A_REQUEST.exception();
                    }
                    requests.end();
                }
            } catch (EtcdException refused) {
                answers.end(Optional.of(refused.error()));
            }
        }

        private static boolean hasMessage(Inbox body) {
            if (body.size() < PREFIX_BYTES) {
                return false;
            }
            if (body.number(0, 1) != 0) {
                throw EtcdError.COMPRESSED.exception();
            }
            long length = body.number(1, Integer.BYTES);
            if (length > MESSAGE_BYTES_MAX) {
                throw EtcdError.MESSAGE_TOO_LARGE.exception();
            }
            return body.size() >= PREFIX_BYTES + length;
        }

        private Message parse(byte[] message) {
            try {
                return method.parse(message);
            } catch (InvalidProtocolBufferException broken) {
                throw EtcdError.NOT_A_REQUEST.exception();
            }
        }
    }

    /** Client of a call. */
    private static final class Answers implements AnswerStream {
        private final Http2Stream stream;
        private boolean hasBegun;

        Answers(Http2Stream stream) {
            this.stream = stream;
        }

        private void begin() {
            if (!hasBegun) {
                hasBegun = true;
                stream.begin(HEAD);
            }
        }

        @Override
        public void send(byte[] answer) {
            begin();
            stream.write(ByteBuffer.allocate(PREFIX_BYTES + answer.length)
                    .put((byte) 0)
                    .putInt(answer.length)
                    .put(answer)
                    .array());
        }

        @Override
        public boolean isFull() {
            return stream.isFull();
        }

        @Override
        public void whenRead(Runnable task) {
            stream.whenRead(task);
        }

        @Override
        public void end(Optional<EtcdError> error) {
            if (error.isEmpty()) {
                begin();
                stream.end(OK);
                return;
            }
            // The texts are ASCII without '%', so they need no escapes.
            String code = Integer.toString(error.get().code().number());
            String text = error.get().text();
            stream.end(
                    hasBegun
                            ? HeaderBlock.of("grpc-status", code, "grpc-message", text)
                            : HeaderBlock.of(
                                    ":status", "200", "content-type", TYPE, "grpc-status", code, "grpc-message", text));
        }
    }
}
