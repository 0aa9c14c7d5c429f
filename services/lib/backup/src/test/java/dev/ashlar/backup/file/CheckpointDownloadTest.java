package dev.ashlar.backup.file;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.CheckpointFile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Downloads a shard from a simulated follower and leader. The client's endpoint is a store without that shard. */
@Timeout(120)
class CheckpointDownloadTest {
    private static final String HEALTHY = "\"phase\":\"serving\",\"alarms\":[]";
    private static final String SLOW = "\"phase\":\"serving\",\"alarms\":[\"disk_slow\"]";

    @TempDir
    private Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final Semaphore statusRequests = new Semaphore(0);

    private volatile String followerState = HEALTHY;
    private volatile String leaderState = HEALTHY;
    private ApiClient stores;

    @AfterEach
    void stop() {
        stores.close();
        threads.shutdownNow();
        servers.forEach(server -> server.stop(0));
    }

    @ParameterizedTest
    @CsvSource({"serving, \"disk_slow\"", "serving, \"disk_degraded\"", "down, ''"})
    void anotherReplicaIsAskedWhenTheStatusExplainsTheSilence(String phase, String alarms) throws Exception {
        CheckpointDownload download = cluster(
                _ -> hang("\"phase\":\"" + phase + "\",\"alarms\":[" + alarms + "]"), CheckpointDownloadTest::send);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        Backup received = download.writeTo(out);

        assertThat(Backup.verify(new ByteArrayInputStream(out.toByteArray()), Progress.silent()))
                .isEqualTo(received);
        assertThat(asked).containsExactly("follower", "leader");
    }

    @Test
    void aFileBeginsAnewWhenAReplicaStallsInTheMiddle() throws Exception {
        CheckpointDownload download = cluster(this::sendHalf, CheckpointDownloadTest::send);
        Path file = directory.resolve("a.backup");

        Backup received = Download.to(file, download);

        assertThat(Backup.verify(file, Progress.silent())).isEqualTo(received);
        assertThat(asked).containsExactly("follower", "leader");
    }

    @Test
    void aStreamEndsWhenAReplicaStallsInTheMiddle() throws Exception {
        CheckpointDownload download = cluster(this::sendHalf, CheckpointDownloadTest::send);

        assertThatThrownBy(() -> download.writeTo(OutputStream.nullOutputStream()))
                .hasMessageContainingAll("has sent nothing", "Try again");
        assertThat(Thread.interrupted()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aSilentReplicaIsAwaitedIfItIsHealthyOrAllAreSlow(boolean areAllSlow) throws Exception {
        followerState = areAllSlow ? SLOW : HEALTHY;
        leaderState = followerState;
        CheckpointDownload download = cluster(this::sendLate, CheckpointDownloadTest::send);

        download.writeTo(OutputStream.nullOutputStream());

        assertThat(asked).containsExactly("follower");
    }

    @Test
    void aSlowReplicaIsAskedAgainIfNoOtherOneSends() throws Exception {
        CheckpointDownload download = cluster(
                exchange -> {
                    if (asked.size() == 1) {
                        hang(SLOW);
                    }
                    send(exchange);
                },
                CheckpointDownloadTest::refuse);

        download.writeTo(OutputStream.nullOutputStream());

        assertThat(asked).startsWith("follower", "leader").endsWith("follower");
    }

    @Test
    void aPortForwardToAStoreWithoutTheShardGetsAdvice() throws Exception {
        CheckpointDownload download = cluster(HttpExchange::close, HttpExchange::close);

        assertThatThrownBy(() -> download.writeTo(OutputStream.nullOutputStream()))
                .hasMessageContainingAll("shard 0", "port-forward", "leave --checkpoint out");
    }

    @Test
    void replicasThatRefuseAreNotBlamedOnAPortForward() throws Exception {
        CheckpointDownload download = cluster(CheckpointDownloadTest::refuse, CheckpointDownloadTest::refuse);

        assertThatThrownBy(() -> download.writeTo(OutputStream.nullOutputStream()))
                .hasMessageContaining("shard 0")
                .hasMessageNotContaining("port-forward");
    }

    private CheckpointDownload cluster(HttpHandler follower, HttpHandler leader) throws IOException {
        String followerAddress = store("follower", follower);
        String leaderAddress = store("leader", leader);
        String endpoint = store("endpoint", CheckpointDownloadTest::refuse);
        servers.getLast().createContext("/v1/cluster", exchange -> {
            FakeS3.send(exchange, 200, """
                    {"cluster_id":"cluster",
                     "stores":[{"name":"f","http_address":"%s",%s},{"name":"l","http_address":"%s",%s}],
                     "shards":[{"shard":0,"leader_replica":2,"replicas":[
                       {"replica":1,"store":"f.1","kind":"voter"},{"replica":2,"store":"l.2","kind":"voter"}]}]}
                    """.formatted(followerAddress, followerState, leaderAddress, leaderState));
            statusRequests.release();
        });
        stores = ApiClient.patient(new Connection(
                List.of(URI.create("http://" + endpoint)), Optional.empty(), Optional.empty(), Duration.ofMinutes(1)));
        return new CheckpointDownload(stores, Progress.silent(), Duration.ofMillis(200), Duration.ZERO);
    }

    private String store(String name, HttpHandler checkpoints) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        servers.add(server);
        server.setExecutor(threads);
        server.createContext("/v1/archive", exchange -> {
            asked.add(name);
            checkpoints.handle(exchange);
        });
        server.start();
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /** Blocks until the test ends. */
    private void hang(String state) throws IOException {
        followerState = state;
        acquire(new Semaphore(0), 1);
    }

    private void sendHalf(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(shard(), 0, shard().length / 2);
        exchange.getResponseBody().flush();
        hang(SLOW);
    }

    /** Responds when the client has looked at the status several times because of the silence. */
    private void sendLate(HttpExchange exchange) throws IOException {
        statusRequests.drainPermits();
        acquire(statusRequests, 4);
        send(exchange);
    }

    private static void acquire(Semaphore semaphore, int permits) throws IOException {
        try {
            semaphore.acquire(permits);
        } catch (InterruptedException stopping) {
            throw new InterruptedIOException();
        }
    }

    private static void send(HttpExchange exchange) throws IOException {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(shard());
        exchange.close();
    }

    private static void refuse(HttpExchange exchange) throws IOException {
        FakeS3.send(exchange, 503, "{\"code\":\"no_leader\"}");
    }

    /** A checkpoint without its header and its end. */
    private static byte[] shard() throws IOException {
        byte[] file = CheckpointTest.file(4, "");
        ByteArrayInputStream in = new ByteArrayInputStream(file);
        BackupHeader header = CheckpointFile.readHeader(in);
        ByteArrayOutputStream end = new ByteArrayOutputStream();
        CheckpointFile.writeEnd(end, header);
        return Arrays.copyOfRange(file, file.length - in.available(), file.length - end.size());
    }
}
