package dev.ashlar.backup.restore;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.KeyOutcome;

/**
 * Restores one keyspace of etcd's API. The keyspace refuses its clients from {@link #begin} to {@link #finish}, and its
 * leases begin in {@code finish}. Every request may be sent twice. Only {@link #write} is thread-safe.
 */
final class KeyspaceWriter {
    static final int BODY_BYTES = 512 << 10;
    /** The last row of a keyspace of which the backup has nothing: revision 1. */
    private static final byte[] EMPTY_KEYSPACE = {0x20, 1};
    /** Stores refuse a keyspace that is in use with the code of a cluster that is not finalized, and these words. */
    private static final String IN_USE = "has other data";

    /** From data format 4 on, that refusal has these words if the data is that of a restore which has not ended. */
    private static final String UNFINISHED = "unfinished restore";

    /** What a cluster says to the restore of a keyspace. */
    sealed interface Check {
        /** Whether the keyspace is closed by the restore of a backup other than the one that was asked about. */
        default boolean isOfUnfinishedRestore() {
            return this instanceof InUse(String why) && why.contains(UNFINISHED);
        }

        record Accepted() implements Check {}

        /** The keyspace does not exist, and {@link KeyspaceWriter#begin} creates it. */
        record Missing() implements Check {}

        record InUse(String why) implements Check {}

        /** A conflict that may pass, as when the cluster is not finalized yet. */
        record NotYet(String why) implements Check {}
    }

    private final ApiClient stores;
    private final String name;
    private final String backup;
    private final boolean endsLeases;
    private final Optional<BackupItem> limits;
    /** Users, leases and the revision, which follow the keys. */
    private final List<byte[]> lastRows = new ArrayList<>();

    /** @param endsLeases whether the leases of clients that came early are ended, instead of refusing the restore */
    KeyspaceWriter(
            ApiClient stores, BackupHeader header, String name, Optional<BackupItem> limits, boolean endsLeases) {
        this.endsLeases = endsLeases;
        this.stores = stores;
        this.name = name;
        this.backup = header.clusterId() + "." + header.createdMs();
        this.limits = limits;
    }

    /**
     * Asks whether the cluster accepts the keyspace. Changes nothing.
     *
     * @param resumes whether the keyspace may have what an earlier restore of this backup has written
     */
    Check check(boolean resumes) throws InterruptedException {
        Answer response = sendFirst((resumes ? backup : "none.0") + "&check=true");
        if (response.ok() || response.status() == 404) {
            return response.ok() ? new Check.Accepted() : new Check.Missing();
        }
        if (response.status() != 409) {
            throw Problem.of(response);
        }
        String why = Problem.of(response).getMessage();
        return why.contains(IN_USE) ? new Check.InUse(why) : new Check.NotYet(why);
    }

    /**
     * Creates the keyspace if it is missing, and closes it to clients.
     *
     * @param resumes whether the keyspace may have this backup already. Its leases are then its clients', and stay
     */
    void begin(boolean resumes) throws InterruptedException {
        if (limits.isPresent()) {
            String path =
                    "/v1/keyspaces/" + name + "?quota_bytes=" + limits.get().keyspaceQuotaBytes() + "&requests_per_s="
                            + limits.get().keyspaceRequestsPerS();
            stores.ask(new Call("PUT", path, Map.of(), Optional.empty()));
        }
        if (resumes && stores.send(post(backup, new byte[0])).ok()) {
            return;
        }
        Answer response = sendFirst(backup);
        if (!response.ok()) {
            throw Problem.of(response);
        }
    }

    /** Sends a request without rows. A store of release 0.1.0 refuses the parameter that it does not know. */
    private Answer sendFirst(String query) throws InterruptedException {
        Answer response = stores.send(post(query + (endsLeases ? "&end_leases=true" : ""), new byte[0]));
        return endsLeases && response.status() == 400 ? stores.send(post(query, new byte[0])) : response;
    }

    /** Keeps a row that is no key for {@link #finish}. */
    void addLast(byte[] row) {
        lastRows.add(row);
    }

    /** Sends rows in one request. */
    void write(List<byte[]> rows) throws InterruptedException {
        stores.ask(post(backup, body(rows)));
    }

    /** Starts the leases, and opens the keyspace to clients. The store ignores keys that arrive later. */
    void finish() throws InterruptedException {
        List<byte[]> batch = new ArrayList<>();
        int bytes = 0;
        for (byte[] row : lastRows.isEmpty() ? List.of(EMPTY_KEYSPACE) : lastRows) {
            if (bytes > 0 && bytes + row.length > BODY_BYTES) {
                write(batch);
                batch.clear();
                bytes = 0;
            }
            batch.add(row);
            bytes += Integer.BYTES + row.length;
        }
        write(batch);
    }

    /**
     * Creates the keys that the keyspace lacks, while it serves its clients. Needs neither {@link #begin} nor {@link #finish}.
     *
     * @param user {@code NAME:PASSWORD} of one of etcd's users
     */
    List<KeyOutcome> createMissing(List<byte[]> rows, Optional<String> user) throws InterruptedException {
        Call call = post(backup + "&missing=true", body(rows));
        Map<String, String> headers = new HashMap<>(call.headers());
        user.ifPresent(login -> headers.put(
                KeyOutcome.USER_HEADER, Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8))));
        Answer response = stores.send(new Call(call.method(), call.path(), headers, call.body()));
        if (response.status() == 400) {
            throw new RefusedException(
                    Problem.of(response).getMessage() + " The restore of a prefix needs stores of 0.4.0 or later.");
        }
        if (!response.ok()) {
            throw Problem.of(response);
        }
        return new String(response.body(), StandardCharsets.UTF_8)
                .lines()
                .map(KeyOutcome::valueOf)
                .toList();
    }

    private static byte[] body(List<byte[]> rows) {
        ByteBuffer body = ByteBuffer.allocate(
                rows.stream().mapToInt(row -> Integer.BYTES + row.length).sum());
        rows.forEach(row -> body.putInt(row.length).put(row));
        return body.array();
    }

    private Call post(String query, byte[] rows) {
        return new Call(
                "POST",
                "/v1/keyspaces/" + name + "/rows?backup=" + query,
                Map.of("Content-Type", "application/octet-stream"),
                rows.length == 0 ? Optional.empty() : Optional.of(rows));
    }
}
