package dev.ashlar.acceptance.backup;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The ETags, fencing tokens and etcd revisions that clients have seen in a cluster and in its restored successors. Fails
 * when one of them names a second value, or when a new one is not above all earlier ones.
 */
final class RevisionLedger {
    private final Map<String, Integer> valueHashes = new HashMap<>();
    private final Map<String, Long> highest = new HashMap<>();
    private int writes;

    /** Notes the revisions of all keys. Then replaces values and acquires locks in every shard, and notes those too. */
    void readAndWrite(BothApis store) {
        read(store);
        IntStream.range(0, 12).forEach(i -> {
            String path = "/v1/kv/spread/" + i;
            rises(path, store.put(path, "write " + ++writes));
            rises("lock " + i, store.lock("ledger-" + i));
        });
        for (String keyspace : AwkwardData.OPEN_KEYSPACES) {
            rises(keyspace, store.etcdPut(keyspace, "app/replaced", "write " + ++writes, 0));
        }
        read(store);
    }

    private void read(BothApis store) {
        store.list("/v1/kv").forEach(item -> names("ETag", item, "revision"));
        for (String keyspace : AwkwardData.OPEN_KEYSPACES) {
            store.list("/v1/keyspaces/" + keyspace + "/kv")
                    .forEach(item -> names("ETag " + keyspace, item, "revision"));
            store.etcd(keyspace, "kv/range", BothApis.ALL_KEYS)
                    .path("kvs")
                    .forEach(key -> names("etcd " + keyspace, key, "mod_revision"));
        }
    }

    private void names(String kind, JsonNode item, String revisionField) {
        String name = kind + " " + item.path("key") + " " + item.required(revisionField);
        int hash = item.path("value").asText().hashCode();
        assertThat(valueHashes.computeIfAbsent(name, _ -> hash))
                .as("the value of %s", name)
                .isEqualTo(hash);
    }

    private void rises(String counter, long revision) {
        assertThat(revision).as(counter).isGreaterThan(highest.getOrDefault(counter, 0L));
        highest.put(counter, revision);
    }
}
