package dev.ashlar.backup.restore;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.KeyOutcome;

/**
 * Creates the missing keys with a prefix in a keyspace that is in use. Only the HTTP API writes content types and ttls, and
 * only rows take binary keys, leases and the logins of etcd's users. Not thread-safe.
 */
final class PrefixWriter {
    private final ApiClient stores;
    private final Step.WritePrefix step;
    private final KeyspaceRows keyspace;
    private final Tally tally;
    private final Progress progress;
    private long leftOut;

    PrefixWriter(ApiClient stores, Step.WritePrefix step, Tally tally, Progress progress) {
        this.stores = stores;
        this.step = step;
        this.keyspace = new KeyspaceRows(stores, step.only().target(), step.number());
        this.tally = tally;
        this.progress = progress;
    }

    void write(SavedKeyspace saved, Duration timeout) throws IOException, InterruptedException {
        String scope = step.isKeyTable() ? "/v1" : "/v1/keyspaces/" + keyspace.name();
        boolean takesHttp = takesHttp(scope);
        RowBatch rows = new RowBatch(KeyOutcome.KEYS_MAX, this::create);
        progress.expect("writing", step.bytes());
        // Each key of a batch counts against the keyspace's rate limit, of which its clients keep one half.
        int keysPerS = step.isKeyTable() ? 0 : Math.ceilDiv(step.requestsPerS(), 2);
        try (KeyWriter keys = KeyWriter.besideClients(stores, scope, keysPerS, timeout, progress)) {
            saved.readKeys(step.only().prefix().orElseThrow(), (row, ttlMs) -> {
                if (row.lease() != 0 && !step.only().withLeased()) {
                    leftOut++;
                } else if (ttlMs > 0 && !takesHttp) {
                    tally.lose(row, "only the HTTP API writes a ttl, and this keyspace requires a login");
                } else if (ttlMs > 0 && !step.isKeyTable() && !keyspace.takesTtls()) {
                    tally.lose(row, Tally.NOT_FINALIZED);
                } else if (ttlMs > 0 || (takesHttp && row.hasContentType() && row.lease() == 0)) {
                    keys.add(row, ttlMs, tally);
                } else {
                    rows.add(row.bytes());
                }
            });
            rows.flush();
            keys.finish();
            tally.created += keys.created();
            tally.present += keys.present();
        }
        if (leftOut > 0) {
            tally.notes.accept("keys with a lease were left out, since they may be released locks: " + leftOut
                    + ". --with-leased restores the missing ones");
        }
        // A batch names its keyspace without the number.
        if (keyspace.check(RestoreId.NONE, false).status() == 404) {
            throw new KeyspaceRows.DeletedException(keyspace.name());
        }
    }

    private boolean takesHttp(String scope) throws InterruptedException {
        Answer response = stores.send(Call.get(scope + "/kv?keys_only=true&limit=1"));
        if (response.status() >= 500) {
            throw Problem.of(response);
        }
        return response.status() != 403;
    }

    private void create(List<byte[]> rows) throws IOException, InterruptedException {
        List<KeyOutcome> outcomes = keyspace.createMissing(rows, step.only().login());
        for (int i = 0; i < rows.size(); i++) {
            EtcdRow row = new EtcdRow(rows.get(i));
            switch (outcomes.get(i)) {
                case CREATED -> created(row);
                case EXISTS -> tally.present++;
                case LEASE_GONE -> tally.lose(row, "its lease has ended");
                case TOO_LARGE -> tally.lose(row, "it is too large for a transaction");
            }
            progress.add(1, row.key().length + row.value().length);
        }
    }

    private void created(EtcdRow row) throws IOException {
        tally.created++;
        if (row.lease() != 0) {
            tally.name(row, "restored with its lease");
        }
        if (row.hasContentType()) {
            tally.name(row, "restored without its content type");
        }
    }
}
