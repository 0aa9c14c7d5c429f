package dev.ashlar.etcd.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.PutRequest;

import static org.assertj.core.api.Assertions.assertThat;

/** More requests at once than the budget has room for, from clients that follow flow control and never retry. */
@Tag("slow")
class BurstsTest {
    private static final String PUT = "/etcdserverpb.KV/Put";
    private static final int POOL_BYTES = 8 << 20;

    private final Budget budget =
            new Budget(new Budget.Sizes(POOL_BYTES, POOL_BYTES, POOL_BYTES, 100), Duration.ofDays(1), check -> {});
    private MemoryBackend backend;
    private PortClient client;

    @BeforeEach
    void open() throws IOException {
        backend = new MemoryBackend(budget);
        client = new PortClient(backend);
    }

    @AfterEach
    void nothingStaysReserved() {
        try {
            for (Resource resource : Resource.values()) {
                PortClient.await(
                        resource + " to be free", () -> budget.reserved(resource) + budget.waiting(resource) == 0);
            }
        } finally {
            client.close();
        }
    }

    /** The initial windows of 300 streams alone would exceed the memory for queued requests. */
    @ParameterizedTest
    @CsvSource({
        "grpc, 20, 1000000, REQUEST_BYTES",
        "grpc, 300, 70000, REQUEST_BYTES",
        "grpc, 300, 10, REQUEST_BYTES",
        "grpc, 300, 10, REQUESTS",
        "grpc, 20, 10, RESPONSE_BYTES",
        "gzip, 20, 1000000, REQUEST_BYTES",
        "json, 10, 1000000, REQUEST_BYTES",
        "json, 20, 10, REQUEST_BYTES"
    })
    void aBurstWaitsAndIsServed(String protocol, int count, int valueBytes, Resource scarce) throws IOException {
        long before = backend.revision();
        List<PortClient.Stream> calls = new ArrayList<>();

        Reservation others = fill(scarce);
        while (calls.size() < count) {
            calls.add(put(protocol, valueBytes));
        }
        PortClient.await("all calls to wait", () -> budget.waiting(scarce) + client.ended.size() == count);
        assertThat(client.ended).isEmpty();
        others.close();

        calls.forEach(PortClient.Stream::awaitEnd);
        assertThat(backend.revision()).isEqualTo(before + count);
    }

    @Test
    void keepAlivesPassABurstOnTheirConnectionAndCanceledCallsLeaveTheQueue() throws Exception {
        Reservation others = fill(Resource.REQUEST_BYTES);
        List<PortClient.Stream> calls = new ArrayList<>();
        while (calls.size() < 20) {
            calls.add(put("grpc", 1_000_000));
        }
        PortClient.await("all calls to wait", () -> budget.waiting(Resource.REQUEST_BYTES) == calls.size());
        Message[] keepAlives = new Message[1_000];
        Arrays.fill(keepAlives, LeaseKeepAliveRequest.newBuilder().setID(1).build());

        PortClient.Stream renewals =
                client.grpc("/etcdserverpb.Lease/LeaseKeepAlive").send(keepAlives);

        assertThat(renewals.finish(Buffer.buffer()).awaitEnd().status()).isEqualTo("0");
        assertThat(renewals.responses).hasSameSizeAs(keepAlives);
        calls.forEach(PortClient.Stream::cancel);
        PortClient.await("the queue to be empty", () -> budget.reserved(Resource.SESSION_BYTES) == 0);
        others.close();
    }

    @Test
    void aFullQueueRefusesAndLeavesRoomForWatches() throws IOException {
        List<Reservation> held = new ArrayList<>(List.of(fill(Resource.REQUEST_BYTES)));
        Stream.generate(() -> budget.defaultAccount().tryReserveQueued(1_000))
                .takeWhile(Optional::isPresent)
                .forEach(queued -> held.add(queued.orElseThrow()));

        assertThat(put("grpc", 100_000).awaitEnd().message()).isEqualTo("etcdserver: too many requests");
        assertThat(budget.defaultAccount().hasRoom(Resource.SESSION_BYTES, Budget.SMALL_BYTES))
                .isTrue();
        held.forEach(Reservation::close);
    }

    @Test
    void aSmallCompressedRequestDoesNotWaitLikeALargeOne() throws IOException {
        try (Reservation large = fill(Resource.REQUEST_BYTES)) {
            large.resize(POOL_BYTES * 3 / 4);

            assertThat(put("gzip", 10_000).awaitEnd().status()).isEqualTo("0");
        }
    }

    private Reservation fill(Resource resource) {
        Reservation all = budget.defaultAccount().empty(resource);
        all.resize(budget.capacity(resource));
        return all;
    }

    private PortClient.Stream put(String protocol, int valueBytes) throws IOException {
        byte[] value = new byte[valueBytes];
        if (protocol.equals("json")) {
            return client.json(
                    "/v3/kv/put",
                    "{\"key\":\"aw==\",\"value\":\"" + Base64.getEncoder().encodeToString(value) + "\"}");
        }
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setValue(ByteString.copyFrom(value))
                .build();
        if (protocol.equals("grpc")) {
            return client.grpc(PUT).finish(put);
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            put.writeTo(out);
        }
        return client.grpc(PUT, "grpc-encoding", "gzip").finish(PortClient.framed(1, compressed.toByteArray()));
    }
}
