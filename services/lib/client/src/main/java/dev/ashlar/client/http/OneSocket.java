package dev.ashlar.client.http;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.error.ErrorCode;

/**
 * HTTP/1.1 over a socket for each request: for a process that makes a few calls and ends. The client of the JDK needs
 * half a second of CPU before its first byte, most of it for TLS that is not used.
 */
final class OneSocket implements Transport {
    private final Connection connection;

    OneSocket(Connection connection) {
        this.connection = connection;
    }

    @Override
    public Answer send(URI endpoint, Call call, Duration limit) throws IOException {
        byte[] head = head(endpoint, call);
        long endNanos = System.nanoTime() + limit.toNanos();
        byte[] body = call.body().orElse(new byte[0]);
        byte[] request = new byte[head.length + body.length];
        System.arraycopy(head, 0, request, 0, head.length);
        System.arraycopy(body, 0, request, head.length, body.length);
        boolean tls = "https".equals(endpoint.getScheme());
        int port = endpoint.getPort() >= 0 ? endpoint.getPort() : tls ? 443 : 80;
        try (Socket plain = open(endpoint.getHost(), port, endNanos)) {
            Socket socket = tls ? secured(plain, endpoint.getHost(), port, endNanos) : plain;
            Writing writing = new Writing(socket.getOutputStream(), request);
            writing.start();
            // Only the plain socket is closed. The server closes first, and the alerts that end TLS would then meet a
            // broken pipe, which terminates `kubectl port-forward`.
            return writing.answered(
                    new AnswerReader(new BufferedInputStream(new Timed(socket, endNanos), 1 << 14)), endpoint, call);
        } catch (SocketTimeoutException late) {
            throw new HttpTimeoutException("no response in time");
        }
    }

    /**
     * Thread that writes a request while the caller reads the response. A server that refuses a request may respond
     * before it has read the whole request, and then stop reading. The thread ends with the connection.
     */
    private static final class Writing extends Thread {
        private final OutputStream to;
        private final byte[] request;
        private volatile IOException failure;

        Writing(OutputStream to, byte[] request) {
            super("ashlar-request");
            setDaemon(true);
            this.to = to;
            this.request = request;
        }

        @Override
        public void run() {
            try {
                to.write(request);
            } catch (IOException broken) {
                failure = broken;
            }
        }

        /**
         * Reads the response. If reading fails other than by a timeout, throws the failure of the write if there was
         * one, since that came first.
         */
        Answer answered(AnswerReader reader, URI endpoint, Call call) throws IOException {
            try {
                return reader.read(endpoint, call);
            } catch (SocketTimeoutException late) {
                throw late;
            } catch (IOException none) {
                throw failure == null ? none : failure;
            }
        }
    }

    private byte[] head(URI endpoint, Call call) {
        StringBuilder head = new StringBuilder(call.method())
                .append(' ')
                .append(endpoint.getRawPath())
                .append(connection.target(call.path()))
                .append(" HTTP/1.1\r\nHost: ")
                .append(endpoint.getRawAuthority())
                .append("\r\nConnection: close\r\nUser-Agent: ashlar\r\n");
        if (call.body().isPresent() || call.writes()) {
            header(head, "Content-Length", Integer.toString(call.body().orElse(new byte[0]).length));
        }
        Optional<String> token = connection.bearer();
        if (token.isPresent()) {
            header(head, "Authorization", "Bearer " + token.get());
        }
        for (Map.Entry<String, String> header : call.headers().entrySet()) {
            header(head, header.getKey(), header.getValue());
        }
        return head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private static void header(StringBuilder head, String name, String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if ((c < ' ' && c != '\t') || c == 0x7f || c > 0xff) {
                throw AshlarException.notSent(
                        ErrorCode.INVALID_ARGUMENT,
                        name + " cannot hold the character " + (i + 1) + " of what was given");
            }
        }
        head.append(name).append(": ").append(value).append("\r\n");
    }

    private Socket secured(Socket plain, String host, int port, long endNanos) throws IOException {
        SSLSocketFactory factory = connection.trust().isPresent()
                ? connection.trust().get().getSocketFactory()
                : (SSLSocketFactory) SSLSocketFactory.getDefault();
        SSLSocket secured = (SSLSocket) factory.createSocket(plain, host, port, true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        plain.setSoTimeout(leftMs(endNanos));
        secured.startHandshake();
        return secured;
    }

    /** Tries every address of the host. */
    private static Socket open(String host, int port, long endNanos) throws IOException {
        IOException failure = new ConnectException("no address");
        for (InetAddress address : addresses(host)) {
            Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(address, port), (int)
                        Math.min(Tls.CONNECT_TIMEOUT.toMillis(), leftMs(endNanos)));
                socket.setTcpNoDelay(true);
                return socket;
            } catch (SocketTimeoutException late) {
                socket.close();
                failure = new HttpConnectTimeoutException("no connection in time");
            } catch (IOException refused) {
                socket.close();
                failure = refused instanceof ConnectException
                        ? refused
                        : (IOException) new ConnectException(refused.getMessage()).initCause(refused);
            }
        }
        throw failure;
    }

    private static InetAddress[] addresses(String host) throws IOException {
        try {
            return InetAddress.getAllByName(host);
        } catch (UnknownHostException unknown) {
            throw (IOException) new ConnectException(host).initCause(new UnresolvedAddressException());
        }
    }

    private static int leftMs(long endNanos) {
        return (int) Math.max(1, (endNanos - System.nanoTime()) / 1_000_000);
    }

    /** Input stream of a socket whose reads time out at a deadline. */
    private static final class Timed extends InputStream {
        private final Socket socket;
        private final InputStream in;
        private final long endNanos;

        Timed(Socket socket, long endNanos) throws IOException {
            this.socket = socket;
            this.in = socket.getInputStream();
            this.endNanos = endNanos;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (System.nanoTime() - endNanos > 0) {
                throw new SocketTimeoutException();
            }
            socket.setSoTimeout(leftMs(endNanos));
            return in.read(into, offset, length);
        }
    }

    /** There is nothing to close between requests. */
    @Override
    public void close() {}
}
