package dev.ashlar.backup.restore;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.EmptySeed;

/** The two ways in which a cluster that waits for a restore starts without data. */
public final class EmptyStart {
    private static final String RESTORE_ID = "wipe.0";

    private final ApiClient stores;
    private final Seeding seeding;

    public EmptyStart(ApiClient stores, Duration timeout) {
        this.stores = stores;
        // No Job's request, since the record of a restore would let this cluster outrank the replaced one.
        Request request = new Request(false, false, Optional.empty(), false, new CommandLines(List.of(), ""));
        this.seeding = new Seeding(stores, request, timeout);
    }

    /** Lets the first cluster form. Its revisions begin at 1, below those of an etcd that is migrated into it. */
    public void first() throws InterruptedException {
        stores.ask(new Call("DELETE", SeedStatus.PATH, Map.of(), Optional.empty()));
    }

    /**
     * Forms a closed cluster in place of an earlier one, which {@link #finish} opens. Its revisions follow the clock, so no
     * fencing token of {@code default}, a declared keyspace or a keyspace of the backup comes again.
     */
    public void replace(SeedStatus waiting, Collection<String> declared, Optional<Backup> backup)
            throws InterruptedException {
        Map<String, BackupItem> limits = new LinkedHashMap<>();
        List<String> names = new ArrayList<>(List.of(Contents.DEFAULT));
        names.addAll(declared);
        backup.ifPresent(saved -> {
            switch (saved) {
                case Checkpoint checkpoint -> names.addAll(checkpoint.keyspaces());
                case Contents contents ->
                    contents.keyspaces().forEach(keyspace -> {
                        names.add(keyspace.name());
                        keyspace.limits().ifPresent(item -> limits.put(keyspace.name(), item));
                    });
            }
        });
        Answer response = seeding.send(
                waiting.store(),
                new EmptySeed(names.stream()
                        .distinct()
                        .map(name -> keyspace(name, limits.getOrDefault(name, BackupItem.keyspace(name, 0, 0))))
                        .toList()));
        if (!response.ok()) {
            throw Problem.of(response);
        }
    }

    private static EmptySeed.Keyspace keyspace(String name, BackupItem limits) {
        return new EmptySeed.Keyspace(
                name,
                RESTORE_ID,
                limits.keyspaceQuotaBytes(),
                Math.toIntExact(limits.keyspaceRequestsPerS()),
                limits.keyspaceRetention());
    }

    /** Opens what {@link #replace} has closed, also in an earlier attempt. False if the cluster began in another way. */
    public boolean finish(Progress progress) throws IOException, InterruptedException {
        seeding.awaitMajority(progress, _ -> true);
        if (!rows(Contents.DEFAULT).restoreId().equals(RESTORE_ID)) {
            return false;
        }
        for (String name : Survey.closedKeyspaces(stores)) {
            if (rows(name).restoreId().equals(RESTORE_ID)) {
                new KeyspaceWriter(rows(name), RESTORE_ID).open();
            }
        }
        KeyGate.open(stores);
        return true;
    }

    private KeyspaceRows rows(String keyspace) {
        return new KeyspaceRows(stores, keyspace, OptionalInt.empty());
    }
}
