package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongConsumer;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.KeyOutcome;

/** Client of {@code /v1/keyspaces/{name}/rows}. Every request may be sent twice. Thread-safe. */
final class KeyspaceRows {
    /** The keyspace no longer exists. Another one may have its name. */
    static final class DeletedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        final String keyspace;

        DeletedException(String name) {
            super("the keyspace " + name + " was deleted during its restore");
            this.keyspace = name;
        }
    }

    /**
     * @param expiring those of the keys that have a ttl
     * @param restoreId see {@link #restoreId}
     */
    record Count(long keys, long expiring, String restoreId) {}

    private final ApiClient stores;
    private final String name;
    private final OptionalInt number;

    /** Null until a store was asked. */
    private volatile Boolean takesTtls;

    /** @param number binds the requests to one keyspace, since a number is never used again */
    KeyspaceRows(ApiClient stores, String name, OptionalInt number) {
        this.stores = stores;
        this.name = name;
        this.number = number;
    }

    static OptionalInt numberIn(JsonValue keyspace) {
        return OptionalInt.of(keyspace.path("number").asInt());
    }

    String name() {
        return name;
    }

    /** Asks whether the keyspace would accept a restore. The status is a success, 404 or 409. */
    Answer check(String restoreId, boolean endsLeases) throws InterruptedException {
        Answer response = sendFirst(restoreId + "&check=true", endsLeases);
        return response.status() == 404 || response.status() == 409 ? response : succeeded(response);
    }

    /** Whether the cluster has data format 5. A store of 0.7.0 refuses the parameter, and would ignore a row's ttl. */
    boolean takesTtls() throws InterruptedException {
        if (takesTtls == null) {
            Answer response = send(RestoreId.NONE + "&count=true&ttls=true", List.of(), Optional.empty());
            takesTtls = response.status() != 400
                    && response.status() != 409
                    && succeeded(response).ok();
        }
        return takesTtls;
    }

    /** Closes the keyspace to clients. */
    void begin(String restoreId, boolean endsLeases) throws InterruptedException {
        Answer response = sendFirst(restoreId, endsLeases);
        if (response.status() == 409) {
            throw new RefusedException("the keyspace " + name + " has got other data since this restore was planned,"
                    + " from a client or from another restore. No key of this backup was written there: "
                    + Problem.of(response).getMessage());
        }
        succeeded(response);
    }

    void write(String restoreId, List<byte[]> rows) throws InterruptedException {
        succeeded(send(restoreId, rows, Optional.empty()));
    }

    /** Counts the keys, page by page. */
    Count count(LongConsumer counted) throws InterruptedException {
        Count sum = new Count(0, 0, "");
        List<byte[]> after = List.of();
        while (true) {
            Answer response = send(RestoreId.NONE + "&count=true", after, Optional.empty());
            JsonValue page = JsonValue.of(succeeded(response));
            sum = new Count(
                    sum.keys + page.path("keys").asLong(),
                    sum.expiring + page.path("expiring_keys").asLong(),
                    page.path("backup").asText());
            counted.accept(sum.keys);
            if (page.path("last_key").asText().isEmpty()) {
                return sum;
            }
            after = List.of(EtcdRow.ofKey(
                    Base64.getDecoder().decode(page.path("last_key").asText())));
        }
    }

    /** The ID of the keyspace's last restore. Empty if the keyspace is missing, or was never restored. */
    String restoreId() throws InterruptedException {
        Answer response = send(RestoreId.NONE + "&count=true", List.of(), Optional.empty());
        return response.status() == 404
                ? ""
                : JsonValue.of(succeeded(response)).path("backup").asText();
    }

    /** Asks which keys exist. Empty if the login does not suffice. */
    Optional<List<KeyOutcome>> lookUp(List<byte[]> rows, Optional<String> login)
            throws IOException, InterruptedException {
        List<byte[]> names = new ArrayList<>();
        for (byte[] row : rows) {
            names.add(EtcdRow.ofKey(new EtcdRow(row).key()));
        }
        Answer response = send(RestoreId.NONE + "&missing=true&check=true", names, login);
        return response.status() == 403 ? Optional.empty() : Optional.of(outcomes(response));
    }

    /** Creates the keys that the keyspace lacks, while it serves its clients. */
    List<KeyOutcome> createMissing(List<byte[]> rows, Optional<String> login) throws InterruptedException {
        return outcomes(send(RestoreId.NONE + "&missing=true", rows, login));
    }

    private List<KeyOutcome> outcomes(Answer response) {
        return new String(succeeded(response).body(), StandardCharsets.UTF_8)
                .lines()
                .map(KeyOutcome::valueOf)
                .toList();
    }

    private Answer succeeded(Answer response) {
        if (!response.ok()) {
            throw response.status() == 404 ? new DeletedException(name) : Problem.of(response);
        }
        return response;
    }

    private Answer sendFirst(String query, boolean endsLeases) throws InterruptedException {
        return send(query + (endsLeases ? "&end_leases=true" : ""), List.of(), Optional.empty());
    }

    private Answer send(String query, List<byte[]> rows, Optional<String> login) throws InterruptedException {
        ByteBuffer body = ByteBuffer.allocate(
                rows.stream().mapToInt(row -> Integer.BYTES + row.length).sum());
        rows.forEach(row -> body.putInt(row.length).put(row));
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "application/octet-stream"));
        login.ifPresent(user -> headers.put(
                KeyOutcome.USER_HEADER, Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8))));
        String path = "/v1/keyspaces/" + name + "/rows?backup=" + query
                + (number.isPresent() ? "&number=" + number.getAsInt() : "");
        return stores.send(
                new Call("POST", path, headers, rows.isEmpty() ? Optional.empty() : Optional.of(body.array())));
    }
}
