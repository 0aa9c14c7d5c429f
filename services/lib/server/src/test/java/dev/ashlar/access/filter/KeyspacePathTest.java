package dev.ashlar.access.filter;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class KeyspacePathTest {
    @ParameterizedTest
    @CsvSource({
        "/v1/keyspaces/a/kv, a, /v1/kv",
        "/v1/keyspaces/a/kv/x//../y, a, /v1/kv/x//../y",
        "/v1/keyspaces/kv/kv/kv, kv, /v1/kv/kv",
        "/v1/keyspaces/a/txn/, a, /v1/txn/",
        "/v1/keyspaces/../kv/x, .., /v1/kv/x",
        "/v1/keyspaces//kv/x, '', /v1/kv/x"
    })
    void aCallForKeysIsSplitAsItWasSent(String path, String keyspace, String plain) {
        assertThat(KeyspacePath.of(path)).contains(new KeyspacePath(keyspace, plain));
        assertThat(KeyspacePath.in(keyspace, plain)).isEqualTo(path);
    }

    /** An administrator of one keyspace must not pass for one of the cluster. */
    @ParameterizedTest
    @NullSource
    @ValueSource(
            strings = {
                "/v1/kv/x",
                "/v1/keyspaces",
                "/v1/keyspaces/kv",
                "/v1/keyspaces/a/",
                "/v1/keyspaces/a/rows",
                "/v1/keyspaces/a/backup",
                "/v1/keyspaces/a/kvx"
            })
    void otherPathsNameNoKeyspace(String path) {
        assertThat(KeyspacePath.of(path)).isEmpty();
    }
}
