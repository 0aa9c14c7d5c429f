package dev.ashlar.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Training run for the JVM's AOT cache ({@code -XX:AOTCacheOutput}): runs frequent commands against a stub server in
 * this process. {@code bin/ashlar} runs it once for each build.
 */
final class Training {
    private static final byte[] RESPONSE = response(
            "{\"key\":\"a\",\"revision\":1,\"shard\":0,\"deleted\":true,\"health\":\"ok\",\"problems\":[],\"cursor\":null,"
                    + "\"items\":[{\"key\":\"a\",\"value\":\"MQ==\",\"revision\":1,\"content_type\":\"text/plain\"}],"
                    + "\"shards\":[{\"shard\":0,\"replicas\":[{\"store\":\"s.1\",\"replica\":1}],\"leader_replica\":1}],"
                    + "\"stores\":[{\"name\":\"s\",\"disk_id\":\"1\",\"state\":\"up\"}],\"coordinators\":[]}");

    private Training() {}

    public static void main(String[] args) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread.ofPlatform().daemon().start(() -> serve(server));
            PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
            Terminal terminal = new Terminal(
                    InputStream.nullInputStream(),
                    nowhere,
                    nowhere,
                    Map.of("ASHLAR_ENDPOINT", "http://127.0.0.1:" + server.getLocalPort()),
                    false);
            for (String line : new String[] {"get a", "put a 1", "ls", "get a -o json", "del a", "status", "version"}) {
                int exit = Main.run(terminal, line.split(" ", -1));
                if (exit != 0) {
                    throw new IllegalStateException("'" + line + "' ended with " + exit);
                }
            }
        }
        System.exit(0);
    }

    private static void serve(ServerSocket server) {
        while (true) {
            try (Socket socket = server.accept()) {
                // Every request gets the same response. The client then closes the connection.
                int unused = socket.getInputStream().read();
                socket.getOutputStream().write(RESPONSE);
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException ended) {
                return;
            }
        }
    }

    private static byte[] response(String json) {
        return ("HTTP/1.1 200 OK\r\nETag: \"1\"\r\nAshlar-Revision: 1\r\nConnection: close\r\n"
                        + "Content-Type: application/json\r\nContent-Length: " + json.length()
                        + "\r\n\r\n" + json)
                .getBytes(StandardCharsets.US_ASCII);
    }
}
