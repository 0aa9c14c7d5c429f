package dev.ashlar.bench.http;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

import dev.ashlar.bench.load.Payload;

/** Precomputes the parts of HTTP requests that do not change during a run. */
final class Heads {
    private Heads() {}

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Returns the benchmark's keys, percent-encoded for a URL path. Only braces need escaping; they enclose the hash
     * tag that places a transaction's keys in the same shard.
     */
    static byte[][] paths(Payload payload) {
        byte[][] paths = new byte[payload.keyCount()][];
        for (int i = 0; i < paths.length; i++) {
            String key = new String(payload.key(i), StandardCharsets.US_ASCII);
            paths[i] = ascii(key.replace("{", "%7B").replace("}", "%7D"));
        }
        return paths;
    }

    /**
     * Builds, for each server, the part of an HTTP request between the path and the body: the protocol version, the
     * headers and the empty line. The bearer token may be empty; {@code more} holds additional header lines.
     */
    static byte[][] of(List<InetSocketAddress> members, String token, String more) {
        return open(members, token, more + "\r\n");
    }

    /**
     * Builds, for each server, the protocol version and the headers that follow an HTTP request's path. The headers are
     * left unfinished: they end with the argument {@code more}, such as {@code "Content-Length: "}. The caller appends
     * that header's value and the empty line.
     */
    static byte[][] open(List<InetSocketAddress> members, String token, String more) {
        return members.stream()
                .map(member -> ascii(" HTTP/1.1\r\nHost: " + member.getHostString() + ":" + member.getPort() + "\r\n"
                        + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n") + more))
                .toArray(byte[][]::new);
    }
}
