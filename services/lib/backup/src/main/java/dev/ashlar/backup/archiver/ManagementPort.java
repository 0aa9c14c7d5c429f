package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executors;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.ArchiveWarning;

/** Serves the archiver's metrics and readiness at the paths that the stores have for theirs. */
final class ManagementPort implements AutoCloseable {
    private final HttpServer server;
    private final ArchiverState state;
    private final List<Notes> tasks;

    ManagementPort(InetSocketAddress address, ArchiverState state, List<Notes> tasks) throws IOException {
        this.state = state;
        this.tasks = tasks;
        // A client that sends half a request would otherwise hold a thread forever.
        System.setProperty("sun.net.httpserver.maxReqTime", "5");
        try {
            server = HttpServer.create(address, 0);
        } catch (IOException failed) {
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + " (" + failed.getMessage()
                            + "): set another ASHLAR_MANAGEMENT_PORT or ASHLAR_MANAGEMENT_HOST",
                    failed);
        }
        server.setExecutor(
                Executors.newFixedThreadPool(2, Thread.ofPlatform().daemon().factory()));
        server.createContext("/q/metrics", exchange -> send(exchange, 200, metrics()));
        // Kubernetes ends the previous archiver only when this one is ready, so a rollout leaves no gap.
        server.createContext("/q/health/ready", exchange -> {
            boolean ready = state.lastUpload().isPresent();
            send(exchange, ready ? 200 : 503, ready ? "ready\n" : "nothing has been uploaded yet\n");
        });
        server.start();
    }

    private String metrics() {
        ArchiveStatus status = state.status();
        StringBuilder text = new StringBuilder();
        gauge(
                text,
                "start_timestamp_seconds",
                "Earliest time that can be recovered; 0 for none",
                status.fromMs() / 1_000);
        gauge(text, "end_timestamp_seconds", "Latest time that can be recovered; 0 for none", status.toMs() / 1_000);
        gauge(text, "gaps", "Gaps between those two times", status.gaps());
        gauge(
                text,
                "base_timestamp_seconds",
                "Time of the newest base; 0 for none",
                state.currentBase().map(base -> base.usableMs() / 1_000).orElse(0L));
        text.append(header(
                        "uploaded_bytes_total", "counter", "Bytes of log objects and checkpoints that were uploaded"))
                .append("ashlar_archive_uploaded_bytes_total " + state.uploadedBytes() + "\n")
                .append(header("failures_total", "counter", "Attempts that failed and were retried"));
        tasks.forEach(task ->
                text.append("ashlar_archive_failures_total{task=\"" + task.task() + "\"} " + task.failures() + "\n"));
        text.append(header("gap_seconds_total", "counter", "Length of the gaps between polls"))
                .append("ashlar_archive_gap_seconds_total " + state.gapMs() / 1_000 + "\n")
                .append(header("warning", "gauge", "1 while a fault applies that the period does not show"));
        for (ArchiveWarning warning : ArchiveWarning.values()) {
            text.append("ashlar_archive_warning{reason=\"" + warning.code() + "\"} "
                    + (status.warnings().contains(warning.code()) ? 1 : 0) + "\n");
        }
        return text.toString();
    }

    private static void gauge(StringBuilder text, String name, String help, long value) {
        text.append(header(name, "gauge", help)).append("ashlar_archive_" + name + " " + value + "\n");
    }

    private static String header(String name, String type, String help) {
        return "# HELP ashlar_archive_" + name + " " + help + "\n# TYPE ashlar_archive_" + name + " " + type + "\n";
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
