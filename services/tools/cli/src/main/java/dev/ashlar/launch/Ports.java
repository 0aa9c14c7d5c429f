package dev.ashlar.launch;

import java.util.List;

/**
 * The three ports of a server process on 127.0.0.1: one for the HTTP API, one for health checks and metrics, and one
 * for Raft traffic.
 */
public record Ports(int http, int management, int peer) {
    public List<Integer> all() {
        return List.of(http, management, peer);
    }

    /** The base URL of the HTTP API of the store or coordinator that listens on these ports. */
    public String url() {
        return "http://127.0.0.1:" + http;
    }

    /** The URL of the readiness check. */
    public String readyUrl() {
        return "http://127.0.0.1:" + management + "/q/health/ready";
    }
}
