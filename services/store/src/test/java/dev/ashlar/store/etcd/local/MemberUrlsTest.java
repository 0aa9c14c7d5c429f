package dev.ashlar.store.etcd.local;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.store.etcd.local.MemberUrls.Endpoint;

import static org.assertj.core.api.Assertions.assertThat;

/** The URL of the second store for a client of the first. An empty column stands for the client's own URL. */
class MemberUrlsTest {
    private static void check(Endpoint self, Endpoint other, String client, String used, String expected) {
        MemberUrls urls = new MemberUrls(used, client, self);

        assertThat(urls.of(other)).isEqualTo(expected == null ? used : expected);
        assertThat(expected == null || urls.mayBeDirect()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            10.9.9.9,  https://team-a.ashlar.svc:2379,
            10.9.9.9,  http://store.ashlar.svc:2379,
            10.9.9.9,  http://10.96.0.7:2379,
            10.9.9.9,  http://etcd.example.com,
            127.0.0.1, http://localhost:2379,
            127.0.0.1, http://127.0.0.1:2379,
            10.9.9.9,  http://10.1.0.5:32379,
            10.9.9.9,  http://10.1.0.5:2379,                           http://10.1.0.6:2379
            10.9.9.9,  https://store-0.store-headless.ashlar.svc:2379, https://store-1.store-headless.ashlar.svc:2379
            10.9.9.9,  http://team-a.store-0.example.com:2379,         http://team-a.store-1.example.com:2379
            """)
    void onKubernetes(String client, String used, String expected) {
        check(
                new Endpoint("store-0", "store-0.store-headless.ashlar.svc.cluster.local", "10.1.0.5", 2379),
                new Endpoint("store-1", "store-1.store-headless.ashlar.svc.cluster.local", "10.1.0.6", 2379),
                client,
                used,
                expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            http://Oak.example.com:2379,        http://elm.example.com:3379
            http://team-a.oak.example.com:2379, http://team-a.elm.example.com:3379
            http://[fd00:0:0:0:0:0:0:1]:2379,   http://[fd00:0:0:0:0:0:0:2]:3379
            http://team-a.example.com:2379,
            http://cloak.example.com:2379,
            """)
    void onMachinesOfTheirOwn(String used, String expected) {
        check(
                new Endpoint("store-0", "oak.example.com", "fd00:0:0:0:0:0:0:1", 2379),
                new Endpoint("store-1", "elm.example.com", "fd00:0:0:0:0:0:0:2", 3379),
                "10.9.9.9",
                used,
                expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            127.0.0.1,  http://127.0.0.1:2379,        http://127.0.0.1:2380
            127.0.0.1,  http://localhost:2379,        http://localhost:2380
            127.0.0.1,  http://team-a.localhost:2379, http://team-a.localhost:2380
            127.0.0.1,  http://team-a.localhost:8443,
            172.17.0.1, http://localhost:2379,
            """)
    void onOneMachine(String client, String used, String expected) {
        check(
                new Endpoint("store-0", "127.0.0.1", "127.0.0.1", 2379),
                new Endpoint("store-1", "127.0.0.1", "127.0.0.1", 2380),
                client,
                used,
                expected);
    }

    @Test
    void noClientIsSentToAStoreWithoutThePort() {
        check(
                new Endpoint("store-0", "10.1.0.5", "10.1.0.5", 2379),
                new Endpoint("store-1", "10.1.0.6", "10.1.0.6", 0),
                "10.9.9.9",
                "http://10.1.0.5:2379",
                null);
    }
}
