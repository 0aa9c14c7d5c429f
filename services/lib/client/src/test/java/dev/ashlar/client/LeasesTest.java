package dev.ashlar.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.UnknownOutcomeException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(60)
class LeasesTest {
    private static final String ID = "00000000000000ff";
    private static final String PATH = "/v1/keyspaces/team/leases";
    private static final String GRANTED = "{\"id\":\"" + ID + "\",\"ttl_ms\":3600000}";
    private static final byte[] VALUE = {'v'};
    private static final WriteOptions LEASED = WriteOptions.NONE.lease("FF");

    private final ScriptedStore store = new ScriptedStore();
    private final AshlarClient client = AshlarClient.builder()
            .endpoints(store.url())
            .keyspace("team")
            .toLeaders(false)
            .build();

    @AfterEach
    void close() {
        client.close();
        store.close();
    }

    @Test
    void aLeaseIsGrantedUsedRenewedAndRevoked() {
        store.answers(201, GRANTED).written(7).answers(200, GRANTED).answers(204, "");

        try (HeldLease lease = client.leases().grant(Duration.ofHours(1))) {
            assertThat(client.put(
                            "k", VALUE, WriteOptions.NONE.lease(lease.id()).ifAbsent()))
                    .isEqualTo(new Written("k", 7, true, 0));
            assertThat(lease.renew()).isTrue();
        }

        assertThat(store.asked)
                .extracting(asked -> asked.method() + " " + asked.uri())
                .containsExactly(
                        "POST " + PATH,
                        "PUT /v1/keyspaces/team/kv/k?lease=" + ID,
                        "POST " + PATH + "/" + ID + "/renew",
                        "DELETE " + PATH + "/" + ID);
        assertThat(store.asked.get(1).headers()).containsKey("If-none-match").doesNotContainKey("Idempotency-key");
    }

    @Test
    void keepReportsTheLoss() throws InterruptedException {
        store.answers(201, GRANTED.replace("3600000", "2000")).refuses(404, "lease_not_found");
        CountDownLatch lost = new CountDownLatch(1);

        HeldLease lease = client.leases().grant(Duration.ofHours(1)).keep(lost::countDown);
        lost.await();

        assertThat(lease.renew()).isFalse();
        assertThat(lease.revoke()).isFalse();
    }

    @Test
    void another404IsNoLoss() {
        store.refuses(404, "not_found");

        assertThatThrownBy(() -> client.leases().renew(ID)).isInstanceOf(AshlarException.class);
    }

    @Test
    void aPutIsRetriedOnlyUntilItsOutcomeIsUnknownAndThenTheKeyDecides() {
        store.refuses(503, "no_leader").refuses(504, "timeout").answers(200, "v", "ETag", "\"7\"", "Ashlar-Lease", ID);

        assertThat(client.put("k", VALUE, LEASED.ifAbsent())).isEqualTo(new Written("k", 7, true, 0));

        assertThat(store.asked).extracting(ScriptedStore.Asked::method).containsExactly("PUT", "PUT", "GET");
    }

    @ParameterizedTest
    @CsvSource({"200, v, 7, 00000000000000aa", "200, other, 7, " + ID, "200, v, 6, " + ID, "403, v, 7, " + ID})
    void aPutStaysUnknownUnlessTheKeyShowsIt(int status, String value, int revision, String lease) {
        store.refuses(504, "timeout").answers(status, value, "ETag", "\"" + revision + "\"", "Ashlar-Lease", lease);

        assertThatThrownBy(() -> client.put("k", VALUE, LEASED.ifRevision(6)))
                .isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void optionsThatWouldBeIgnoredAreRefused() {
        for (WriteOptions options :
                List.of(LEASED.contentType("a/b"), LEASED.idempotencyKey("1"), LEASED.ttl(Duration.ofHours(1)))) {
            assertThatThrownBy(() -> client.put("k", VALUE, options)).hasMessageContaining("a put with a lease");
        }
        assertThatThrownBy(() -> client.txn(new Txn().put("k", "v"), LEASED)).hasMessageContaining("takes no lease");
        assertThatThrownBy(() -> client.leases().revoke("..")).hasMessageContaining("hexadecimal");

        assertThat(store.asked).isEmpty();
    }
}
