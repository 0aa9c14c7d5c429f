package dev.ashlar.store;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import jakarta.inject.Inject;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;
import dev.ashlar.store.watch.Feed;
import dev.ashlar.store.watch.Listener;

import static org.assertj.core.api.Assertions.assertThat;

/** The {@link LockContract} at {@code /v1/locks}. */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class LockContractTest extends LockContract {
    @Inject
    Feed feed;

    @Inject
    Vertx vertx;

    LockContractTest() {
        super("/v1");
    }

    /** Regression: a request refused with 429 still got the lock later, and kept it from everybody for its ttl. */
    @Test
    void whoWasToldThatTooManyWaitDoesNotGetTheLockLater() throws Exception {
        token(acquire("full", "a", ""));
        token(acquire("clock", "a", ""));
        List<Listener> others = new ArrayList<>();
        try {
            while (feed.watchers() < Limits.WATCHES_MAX) {
                others.add(feed.listen("other" + others.size(), false, vertx.getOrCreateContext(), () -> {}, () -> {}));
            }
            assertProblem(acquire("full", "b", ",\"wait\":\"1s\""), 429, "too_many_requests");
        } finally {
            others.forEach(Listener::close);
        }
        assertThat(release("full", "a").statusCode()).isEqualTo(204);
        // Until the time is over that the refused request would have waited.
        assertProblem(acquire("clock", "b", ",\"wait\":\"2s\""), 409, "locked");
        token(acquire("full", "c", ""));
    }

    @Test
    void aFenceOfALockInAnotherShardIsRefused() throws Exception {
        int refused = 0;
        for (int i = 0; i < 40; i++) {
            HttpResponse<String> answer = send("PUT", "/v1/kv/k" + i, "x", "Ashlar-Fencing", "elsewhere=1");
            assertThat(answer.statusCode()).isIn(409, 412);
            refused += answer.statusCode() == 409 ? 1 : 0;
            assertProblem(answer, answer.statusCode(), answer.statusCode() == 409 ? "cross_shard" : "fenced");
        }
        assertThat(refused).isPositive();
    }
}
