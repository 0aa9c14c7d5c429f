package dev.ashlar.store.api;

import org.junit.jupiter.api.Test;

import static dev.ashlar.store.api.ShortRequests.isShortWithoutKeyspace;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;
import static org.assertj.core.api.Assertions.assertThat;

/** Which requests hold a slot of the concurrency limit. */
class ShortRequestsTest {
    @Test
    void whatEndsSoonTakesAPlace() {
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", null, null)).isTrue();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "ttl=1s", "text/plain"))
                .isTrue();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "wait=0s", null))
                .as("waits for no time")
                .isTrue();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "wait=", null)).isTrue();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "wait=1s&wait=1s", null))
                .as("is refused")
                .isTrue();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "ttl=await", null)).isTrue();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "await=30s", null))
                .as("another parameter")
                .isTrue();
        assertThat(isShortWithoutKeyspace(POST, "/internal/v1/shards/0/commands", null, null))
                .isTrue();
        assertThat(isShortWithoutKeyspace(POST, "/v1/txn", null, null)).isTrue();
        assertThat(isShortWithoutKeyspace(POST, "/v1/txn/", null, "application/json"))
                .isTrue();
        assertThat(isShortWithoutKeyspace(POST, "/v1/batch", null, null)).isTrue();
        assertThat(isShortWithoutKeyspace(POST, "/v1/batch", null, "application/json"))
                .isTrue();
    }

    @Test
    void whatLastsTakesNone() {
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "wait=30s", null)).isFalse();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "w%61it=30s", null))
                .as("the same parameter")
                .isFalse();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv/a", "consistency=stale&wait=1ms", null))
                .isFalse();
        assertThat(isShortWithoutKeyspace(GET, "/v1/kv", "prefix=a", null)).isFalse();
        assertThat(isShortWithoutKeyspace(POST, "/v1/batch", null, "application/x-ndjson"))
                .isFalse();
        assertThat(isShortWithoutKeyspace(GET, "/v1/watch", null, null)).isFalse();
        assertThat(isShortWithoutKeyspace(GET, "/v1/locks/a", null, null)).isFalse();
        assertThat(isShortWithoutKeyspace(POST, "/internal/v1/etcd/RANGE", null, null))
                .isFalse();
    }
}
