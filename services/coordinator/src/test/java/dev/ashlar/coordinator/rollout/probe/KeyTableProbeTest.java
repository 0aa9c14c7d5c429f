package dev.ashlar.coordinator.rollout.probe;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Supplier;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.access.Access;
import dev.ashlar.coordinator.rollout.verdict.StoreMetrics.Series;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

class KeyTableProbeTest {
    private static final String LIST = "{\"items\": [{\"key\": \"a b/c\", \"revision\": 7}]}";

    private final Vertx vertx = Vertx.vertx();
    private final StoreCalls calls =
            new StoreCalls(vertx, Access.of("off", Optional.empty(), Optional.empty(), "127.0.0.1"));

    @AfterEach
    void close() {
        var unused = vertx.close();
    }

    @Test
    void storeMustListAndGetWhatTheReferenceHas() throws Exception {
        KeyTableProbe probe = new KeyTableProbe(calls, new ObjectMapper(), store(() -> LIST, 200));

        probe.check(store(() -> LIST, 200));
        assertThatThrownBy(() -> probe.check(store(() -> LIST, 404))).hasMessageContaining("a key that exists");
        assertThatThrownBy(() -> probe.check(store(() -> "{}", 200))).hasMessageContaining("a key that exists");
    }

    @Test
    void keyThatIsDeletedMeanwhileIsNoFault() throws Exception {
        BlockingQueue<String> lists = new ArrayBlockingQueue<>(2, false, List.of(LIST, "{\"items\": []}"));

        new KeyTableProbe(calls, new ObjectMapper(), store(lists::remove, 200)).check(store(() -> LIST, 404));

        assertThat(lists).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"200, 200, false", "200, 400, true", "400, 400, false", "200, 429, false"})
    void etcdReadFailsOnlyIfTheReferenceServesIt(int old, int updated, boolean fails) throws Exception {
        KeyTableProbe probe = new KeyTableProbe(calls, new ObjectMapper(), store(() -> LIST, old));
        ProbeTarget store = store(() -> LIST, updated);

        assertThat(catchThrowable(() -> probe.checkEtcd(store)) != null).isEqualTo(fails);
    }

    @Test
    void throttledGetIsNoFaultAndIsCountedAsRefused() throws Exception {
        ProbeTarget store = store(() -> LIST, 429);

        new KeyTableProbe(calls, new ObjectMapper(), store(() -> LIST, 200)).check(store);

        assertThat(calls.sentTo(store)).containsEntry(new Series("http get", "get", "refused"), 1L);
    }

    /** This form of 127.0.0.1 also works on a machine without IPv6. */
    @Test
    void podMayHaveAnIpv6Address() throws Exception {
        assertThat(calls.metrics(store("::ffff:7f00:1", () -> "page", 200))).isEqualTo("page");
    }

    private ProbeTarget store(Supplier<String> list, int statusOfGet) throws Exception {
        return store("127.0.0.1", list, statusOfGet);
    }

    private ProbeTarget store(String host, Supplier<String> list, int statusOfGet) throws Exception {
        HttpServer server = vertx.createHttpServer()
                .requestHandler(request -> {
                    if (request.authority() == null) {
                        request.response().setStatusCode(400).end();
                    } else if (List.of("/v1/kv/a%20b%2Fc", "/v3/kv/range").contains(request.path())) {
                        request.response().setStatusCode(statusOfGet).end();
                    } else {
                        request.response().end(list.get());
                    }
                })
                .listen(0, host)
                .toCompletionStage()
                .toCompletableFuture()
                .get();
        return new ProbeTarget(host, server.actualPort(), server.actualPort(), host, server.actualPort());
    }
}
