package dev.ashlar.cli.backup;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.KeyspaceRows;

/** Puts the keys of etcd's API into a cluster, in the order of the backup. */
public final class KeyspaceRestore {
    private final ApiClient stores;
    private final KeyspaceRows rows;

    public KeyspaceRestore(ApiClient stores, BackupHeader backup) {
        this.stores = stores;
        this.rows = new KeyspaceRows(backup);
    }

    /** Begins, unless the backup has none. Fails before anything is changed when the cluster does not take one of them. */
    public void begin(Set<String> keyspaces) throws InterruptedException {
        check(keyspaces, true);
        if (!keyspaces.isEmpty()) {
            putAll(List.of(rows.begin()));
        }
    }

    /**
     * Fails when the cluster does not take one of the keyspaces. Changes nothing.
     *
     * @param goOn whether a keyspace may have what an earlier restore of this backup has put
     */
    public void check(Set<String> keyspaces, boolean goOn) throws InterruptedException {
        for (String keyspace : keyspaces) {
            Answer answer = send(goOn ? rows.question(keyspace) : KeyspaceRows.questionWhetherNew(keyspace));
            if (!KeyspaceRows.isYes(answer.status())) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "the backup has the keyspace " + keyspace
                                + " of etcd's API, which this cluster does not take. Nothing was sent: "
                                + Problem.of(answer).getMessage());
            }
        }
    }

    public void put(BackupItem row) throws InterruptedException {
        putAll(rows.add(row));
    }

    public void finish() throws InterruptedException {
        putAll(rows.rest());
    }

    private void putAll(List<KeyspaceRows.Request> requests) throws InterruptedException {
        for (KeyspaceRows.Request request : requests) {
            Answer answer = send(request);
            if (!answer.ok()) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "the keys of etcd's API were not restored: "
                                + Problem.of(answer).getMessage() + " What was restored stays; go on with --resume.");
            }
        }
    }

    private Answer send(KeyspaceRows.Request request) throws InterruptedException {
        return stores.send(new Call(
                request.method(),
                request.path(),
                Map.of("Content-Type", "application/octet-stream"),
                request.body().length == 0 ? Optional.empty() : Optional.of(request.body())));
    }
}
