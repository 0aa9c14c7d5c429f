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

import dev.ashlar.access.Access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

    private ProbeTarget store(Supplier<String> list, int statusOfGet) throws Exception {
        HttpServer server = vertx.createHttpServer()
                .requestHandler(request -> {
                    if (request.path().equals("/v1/kv/a%20b%2Fc")) {
                        request.response().setStatusCode(statusOfGet).end();
                    } else {
                        request.response().end(list.get());
                    }
                })
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get();
        return new ProbeTarget("127.0.0.1", server.actualPort(), 0, "", 0);
    }
}
