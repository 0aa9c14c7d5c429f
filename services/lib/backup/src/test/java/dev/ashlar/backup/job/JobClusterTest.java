package dev.ashlar.backup.job;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.common.cluster.ClusterHeader;

import static org.assertj.core.api.Assertions.assertThat;

class JobClusterTest {
    @Test
    void aRestoreWaitsForTheClusterAndThenNamesIt(@TempDir Path directory) throws IOException {
        List<String> named = new CopyOnWriteArrayList<>();
        HttpServer store = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        store.createContext("/", exchange -> {
            if (exchange.getRequestURI().getPath().equals("/v1/seed")) {
                FakeS3.send(exchange, 200, "{\"state\":\"forming\",\"shards\":1}");
                return;
            }
            named.add(String.valueOf(exchange.getRequestHeaders().getFirst(ClusterHeader.NAME)));
            switch (named.size()) {
                case 1 -> FakeS3.send(exchange, 200, "{\"cluster_id\":\"\",\"shards\":[]}");
                case 2 -> FakeS3.send(exchange, 200, "{\"cluster_id\":\"new\",\"shards\":[{}]}");
                default -> FakeS3.send(exchange, 403, "{\"code\":\"forbidden\"}");
            }
        });
        store.start();

        try {
            JobCommand.run(
                    new String[] {"restore", directory.toString()},
                    Map.of(
                            "ASHLAR_STORE_URL",
                            "http://127.0.0.1:" + store.getAddress().getPort()));
        } finally {
            store.stop(0);
        }

        assertThat(named).containsExactly("null", "null", "new");
    }
}
