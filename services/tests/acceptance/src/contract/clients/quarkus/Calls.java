package calls;

import java.io.File;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import jakarta.inject.Inject;
import jakarta.ws.rs.WebApplicationException;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import org.eclipse.microprofile.rest.client.inject.RestClient;
import org.openapi.quarkus.store_yaml.api.KeysApi;
import org.openapi.quarkus.store_yaml.api.KeyspacesApi;
import org.openapi.quarkus.store_yaml.api.LeasesApi;
import org.openapi.quarkus.store_yaml.api.LocksApi;
import org.openapi.quarkus.store_yaml.model.Batch;
import org.openapi.quarkus.store_yaml.model.LeaseRequest;
import org.openapi.quarkus.store_yaml.model.LockRequest;
import org.openapi.quarkus.store_yaml.model.Page;
import org.openapi.quarkus.store_yaml.model.Transaction;

/** Uses the client of quarkus-openapi-generator. It accepts every type of a response, and parses the response as JSON. */
@QuarkusMain
public class Calls implements QuarkusApplication {
    private static final String PREFIX = "generated/{quarkus}/";
    private static final String KEY = PREFIX + "a b+c/\u00fc";

    @RestClient
    KeysApi keys;

    @RestClient
    LocksApi locks;

    @RestClient
    LeasesApi leases;

    @RestClient
    KeyspacesApi keyspaces;

    @Inject
    ObjectMapper json;

    @Override
    public int run(String... arguments) throws Exception {
        File value = Files.writeString(Files.createTempFile("value", ""), "hello").toFile();
        value.deleteOnExit();

        expect(KEY, keys.put(KEY, value, null, "*", null, null, null, null, null).getKey());
        expect(412, statusOf(() -> keys.put(KEY, value, null, "*", null, null, null, null, null)));
        File read = keys.get(KEY, null, null, null, null, null);
        read.deleteOnExit();
        expect("hello", Files.readString(read.toPath()));

        String transaction = """
                {"if": [{"key": "%s", "exists": true}], "then": [{"op": "put", "key": "%sb", "text": "b"}]}""";
        expect(true, keys.transaction(json.readValue(transaction.formatted(KEY, PREFIX), Transaction.class), null, null, null)
                .getSucceeded());
        String batch = """
                {"items": [{"op": "put", "key": "%sc", "text": "c"}]}""";
        keys.batch(json.readValue(batch.formatted(PREFIX), Batch.class), null, null, null);

        Page first = keys.scan(PREFIX, null, null, 2, null, null, null, null, null, null, null);
        expect(List.of(KEY, PREFIX + "b"), names(first));
        expect(List.of(PREFIX + "c"), names(keys.scan(PREFIX, null, null, 2, first.getCursor(), null, null, null, null, null, null)));

        expect(true, locks.lock(KEY, new LockRequest().owner("one"), null, null, null).getAcquired());
        expect(409, statusOf(() -> locks.lock(KEY, new LockRequest().owner("two"), null, null, null)));

        String keyspace = System.getenv("ASHLAR_KEYSPACE");
        String lease = leases.grantLease(keyspace, new LeaseRequest().ttl("1h")).getId();
        keyspaces.putInKeyspace(keyspace, KEY, value, null, null, null, null, null, lease, null, null);
        leases.renewLease(keyspace, lease);
        expect(List.of(KEY), names(keyspaces.scanInKeyspace(keyspace, PREFIX, null, null, null, null, null, null, null, null, null, null)));
        leases.revokeLease(keyspace, lease);
        return 0;
    }

    private static List<String> names(Page page) {
        return page.getItems().stream().map(item -> item.getKey()).toList();
    }

    private static int statusOf(Runnable call) {
        try {
            call.run();
        } catch (WebApplicationException refused) {
            return refused.getResponse().getStatus();
        }
        throw new IllegalStateException("the call was not refused");
    }

    private static void expect(Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new IllegalStateException("expected " + expected + ", but got " + actual);
        }
    }
}
