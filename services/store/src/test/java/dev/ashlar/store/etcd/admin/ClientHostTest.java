package dev.ashlar.store.etcd.admin;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.store.etcd.local.HostNames;

import static org.assertj.core.api.Assertions.assertThat;

class ClientHostTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            team-a,  store-0.store-headless.kv.svc.cluster.local, true,  team-a.kv.svc,     true
            team-b,  store-0.store-headless.kv.svc.cluster.local, false, team-b.kv.svc,     false
            default, store-0.store-headless.kv.svc.cluster.local, true,  store.kv.svc,      true
            default, 127.0.0.1,                                   true,  127.0.0.1,         true
            default, ::1,                                         true,  [::1],             true
            team-a,  127.0.0.1,                                   false, team-a.localhost,  false
            team-a,  192.0.2.1,                                   false, team-a,            false
            team-a,  kv.example,                                  false, team-a.kv.example, false
            """)
    void theHostSelectsItsKeyspace(
            String keyspace, String advertised, boolean isNameOptional, String name, boolean isKnown) {
        ClientHost host = ClientHost.of(keyspace, advertised, isNameOptional, "team-a.kv.svc.cluster.local"::equals);

        assertThat(host.name()).isEqualTo(name);
        assertThat(host.isKnown()).isEqualTo(isKnown);
        HostNames hosts = new HostNames("store-0", "machine", advertised, List.of());
        assertThat(hosts.keyspaceIn("http://" + name + ":2379").orElse("default"))
                .isEqualTo(keyspace);
    }
}
