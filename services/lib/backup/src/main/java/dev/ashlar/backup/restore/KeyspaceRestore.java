package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.EtcdRow;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.restore.KeyspaceWriter.Check;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.KeyOutcome;

/**
 * The restore of one named keyspace of a verified backup into a running cluster. It changes no other keyspace, and
 * overwrites no key. A failed request is an {@code AshlarException}. Not thread-safe.
 */
public final class KeyspaceRestore {
    private static final int SHOWN_KEY_BYTES_MAX = 4_096;

    private final ApiClient stores;
    private final Path file;
    private final Contents.Keyspace saved;
    private final String target;
    private final KeyspaceWriter writer;
    private final Consumer<String> notes;
    private final List<byte[]> batch = new ArrayList<>();
    private long created;
    private long present;
    private long lost;

    /**
     * @param source name of the keyspace in the backup
     * @param target name of the keyspace in the cluster
     * @param notes receives a line for each key that cannot return
     */
    public KeyspaceRestore(
            ApiClient stores, Path file, Contents backup, String source, String target, Consumer<String> notes) {
        this.stores = stores;
        this.file = file;
        this.saved = backup.keyspaces().stream()
                .filter(keyspace -> keyspace.name().equals(source))
                .findFirst()
                .orElseThrow(
                        () -> new RefusedException("the backup has no keyspace " + source + "; nothing was changed"));
        this.target = target;
        this.notes = notes;
        // The stores resume only a restore with the same id, so two keyspaces of one backup cannot be mixed.
        BackupHeader header = backup.header();
        UUID id = UUID.nameUUIDFromBytes((header.clusterId() + "/" + source).getBytes(StandardCharsets.UTF_8));
        this.writer = new KeyspaceWriter(
                stores,
                new BackupHeader(id.toString(), header.createdMs(), header.version(), header.shards()),
                target,
                saved.limits(),
                false);
    }

    /** Restores the keys, revisions, leases, users and limits into a keyspace that is missing or empty. */
    public Restore.Result whole(boolean resumes, Progress progress) throws IOException, InterruptedException {
        switch (writer.check(resumes)) {
            case Check.Accepted _, Check.Missing _ -> writer.begin(resumes);
            case Check.NotYet(String why) -> throw new RefusedException(why);
            case Check.InUse(String why) ->
                throw new RefusedException("the keyspace " + target
                        + " is not empty; nothing was changed. Restore beside it with --as NAME, bring deleted"
                        + " keys back with --prefix, or finish an interrupted restore with --resume: " + why);
        }
        Contents.read(file, (item, keyspace) -> {
            if (isRow(item, keyspace)) {
                writer.add(item.value());
                progress.add(new EtcdRow(item.value()).isKey() ? 1 : 0, item.payloadBytes());
            }
        });
        writer.finish();
        progress.done();
        return new Restore.Result(0, 0, saved.keys(), List.of());
    }

    /** Creates the missing keys with a prefix in a keyspace that is in use. */
    public Restore.Result prefix(String prefix, Progress progress) throws IOException, InterruptedException {
        byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
        Contents.read(file, (item, keyspace) -> {
            EtcdRow row = new EtcdRow(item.value());
            if (isRow(item, keyspace) && row.isKey() && startsWith(row.key(), start)) {
                if (row.hasContentType() && row.lease() == 0) {
                    count(row, createWithContentType(row));
                } else {
                    add(item.value());
                }
                progress.add(1, item.payloadBytes());
            }
        });
        flush();
        if (created + present + lost == 0) {
            throw new RefusedException(
                    "the keyspace " + saved.name() + " of the backup has no key with that prefix; nothing was changed");
        }
        progress.done();
        return new Restore.Result(
                created,
                present,
                0,
                lost == 0 ? List.of() : List.of("keys that cannot return, as named above: " + lost));
    }

    private boolean isRow(BackupItem item, String keyspace) {
        return item.isOfKeyspace() && !item.beginsKeyspace() && keyspace.equals(saved.name());
    }

    private static boolean startsWith(byte[] key, byte[] start) {
        return key.length >= start.length && Arrays.equals(key, 0, start.length, start, 0, start.length);
    }

    private KeyOutcome createWithContentType(EtcdRow row) throws IOException, InterruptedException {
        String path =
                "/v1/keyspaces/" + target + Paths.key(row.name().orElseThrow()).substring("/v1".length());
        Answer response = stores.send(new Call(
                "PUT",
                path,
                Map.of("Content-Type", row.contentType(), "If-None-Match", "*"),
                Optional.of(row.value())));
        if (!response.ok() && response.status() != 412) {
            throw Problem.of(response);
        }
        return response.ok() ? KeyOutcome.CREATED : KeyOutcome.EXISTS;
    }

    private void add(byte[] row) throws IOException, InterruptedException {
        if (batch.size() == KeyOutcome.KEYS_MAX
                || batch.stream().mapToInt(each -> each.length).sum() + row.length > KeyspaceWriter.BODY_BYTES) {
            flush();
        }
        batch.add(row);
    }

    private void flush() throws IOException, InterruptedException {
        List<KeyOutcome> outcomes = batch.isEmpty() ? List.of() : writer.createMissing(batch);
        for (int i = 0; i < batch.size(); i++) {
            count(new EtcdRow(batch.get(i)), outcomes.get(i));
        }
        batch.clear();
    }

    private void count(EtcdRow row, KeyOutcome outcome) throws IOException {
        switch (outcome) {
            case CREATED -> created++;
            case EXISTS -> present++;
            case LEASE_GONE -> lose(row, "its lease has ended");
            case TOO_LARGE -> lose(row, "it is too large for a transaction");
        }
    }

    private void lose(EtcdRow row, String why) throws IOException {
        lost++;
        byte[] key = row.key();
        StringBuilder shown = new StringBuilder();
        for (byte each : Arrays.copyOf(key, Math.min(key.length, SHOWN_KEY_BYTES_MAX))) {
            shown.append(
                    each >= ' ' && each <= '~' && each != '\\'
                            ? Character.toString(each)
                            : "\\x" + HexFormat.of().toHexDigits(each));
        }
        notes.accept("not restored, since " + why + ": " + shown + (key.length > SHOWN_KEY_BYTES_MAX ? "..." : ""));
    }
}
