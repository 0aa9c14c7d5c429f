package dev.ashlar.store.api;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.Limits;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;

import static org.assertj.core.api.Assertions.assertThat;

class StoreAdmissionTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int QUIET = 1;
    private static final int NOISY = 2;

    private final StoreAdmission withoutReplica =
            new StoreAdmission(new Budget(Budget.Sizes.ofHeap(368 << 20)), SECOND, Optional::empty);

    @Test
    void aStoreWithoutAReplicaLowersOnlyTheLimitOfTheKeyspaceThatTheLeaderBlames() {
        int max = withoutReplica.limits().of(QUIET).limit();

        withoutReplica.reported(KeyspaceReport.newBuilder()
                .addKeyspaces(KeyspaceState.newBuilder().setNumber(QUIET).setApplyNanos(SECOND / 10))
                .addKeyspaces(KeyspaceState.newBuilder().setNumber(NOISY).setApplyNanos(30 * SECOND))
                .build());

        assertThat(limitAfterSlowRequests(QUIET)).isEqualTo(max);
        assertThat(limitAfterSlowRequests(NOISY)).isEqualTo(Limits.CONCURRENCY_MIN);
    }

    /** Regression: a path that the router normalizes, and a write with {@code wait}, escaped the concurrency limit. */
    @ParameterizedTest
    @CsvSource({
        "POST, /v1/txn, 1",
        "POST, /v1//txn, 1",
        "POST, /v1/%74xn, 1",
        "POST, /v1/watch/../batch, 1",
        "POST, /internal/../v1/txn, 1",
        "PUT, /v1/kv/../watch, 1",
        "PUT, /v1/kv/a?wait=1s, 1",
        "DELETE, /v1/kv/a?wait=1s, 1",
        "GET, /v1/kv/a?wait=1s, 0",
        "HEAD, /v1/kv/a?wait=1s, 0",
        "GET, /v1/txn/../watch, 0",
        "OPTIONS, /, 0"
    })
    void aRequestHoldsASlotIfItsRouteIsShort(String method, String uri, int slots) throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            Router router = Router.router(vertx);
            withoutReplica.register(router, new SimpleMeterRegistry());
            ConcurrencyLimit limit = withoutReplica.limits().of(0);
            router.route().handler(routing -> routing.response()
                    .putHeader("Slots", Integer.toString(limit.inFlight()))
                    .end());
            HttpClient client = vertx.createHttpClient();

            HttpClientResponse response = vertx.createHttpServer()
                    .requestHandler(router)
                    .listen(0, "127.0.0.1")
                    .compose(
                            server -> client.request(HttpMethod.valueOf(method), server.actualPort(), "127.0.0.1", uri))
                    .compose(HttpClientRequest::send)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(1, TimeUnit.MINUTES);

            assertThat(response.getHeader("Slots")).isEqualTo(Integer.toString(slots));
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private int limitAfterSlowRequests(int keyspace) {
        ConcurrencyLimit limit = withoutReplica.limits().of(keyspace);
        for (int second = 0; second < 2_000; second++) {
            assertThat(limit.tryBegin(false)).isTrue();
            limit.ended(2 * SECOND, second * SECOND);
        }
        return limit.limit();
    }
}
