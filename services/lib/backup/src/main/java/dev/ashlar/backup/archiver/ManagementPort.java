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
import dev.ashlar.common.metrics.PrometheusText;

/** Serves the archiver's metrics and readiness at the paths that the stores have for theirs. */
final class ManagementPort implements AutoCloseable {
    private final HttpServer server;

    ManagementPort(InetSocketAddress address, ArchiverState state, List<Notes> tasks) throws IOException {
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
        server.createContext("/q/metrics", exchange -> send(exchange, 200, metrics(state, tasks)));
        // Kubernetes ends the previous archiver only when this one is ready, so a rollout leaves no gap.
        server.createContext("/q/health/ready", exchange -> {
            boolean ready = state.lastUpload().isPresent();
            send(exchange, ready ? 200 : 503, ready ? "ready\n" : "nothing has been uploaded yet\n");
        });
        server.start();
    }

    static String metrics(ArchiverState state, List<Notes> tasks) {
        ArchiveStatus status = state.status();
        PrometheusText page = new PrometheusText();
        page.gauge(
                "ashlar_archive_start_timestamp_seconds",
                "Earliest time that can be recovered; 0 for none",
                status.fromMs() / 1_000);
        page.gauge(
                "ashlar_archive_end_timestamp_seconds",
                "Latest time that can be recovered; 0 for none",
                status.toMs() / 1_000);
        page.gauge("ashlar_archive_gaps", "Gaps between those two times", status.gaps());
        page.gauge(
                "ashlar_archive_base_timestamp_seconds",
                "Time of the newest base; 0 for none",
                state.currentBase().map(base -> base.usableMs() / 1_000).orElse(0L));
        page.counter(
                "ashlar_archive_uploaded_bytes_total",
                "Bytes of log objects and checkpoints that were uploaded",
                state.uploadedBytes());
        page.family("ashlar_archive_failures_total", "counter", "Attempts that failed and were retried");
        tasks.forEach(task -> page.sample("", "task=\"" + task.task() + "\"", task.failures()));
        page.counter("ashlar_archive_gap_seconds_total", "Length of the gaps between polls", state.gapMs() / 1_000);
        page.family("ashlar_archive_warning", "gauge", "1 while a fault applies that the period does not show");
        for (ArchiveWarning warning : ArchiveWarning.values()) {
            boolean applies = status.warnings().contains(warning.code());
            page.sample("", "reason=\"" + warning.code() + "\"", applies ? 1 : 0);
        }
        return page.toString();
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
