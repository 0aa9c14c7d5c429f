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
import dev.ashlar.backup.file.SharedKeys;
import dev.ashlar.backup.restore.KeyspaceWriter.Check;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.KeyOutcome;

/**
 * The restore of one keyspace of a verified backup into a running cluster. It changes no other keyspace, and
 * overwrites no key. A failed request is an {@code AshlarException}. Not thread-safe.
 */
public final class KeyspaceRestore {
    private static final int SHOWN_KEY_BYTES_MAX = 4_096;
    private static final String NO_TTL = "only keys of /v1/kv can have a ttl";

    private final ApiClient stores;
    private final Path file;
    private final Contents backup;
    private final Contents.Keyspace saved;
    private final String target;
    private final KeyspaceWriter writer;
    private final Consumer<String> notes;
    private final List<byte[]> batch = new ArrayList<>();
    private Optional<String> user = Optional.empty();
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
        this.backup = backup;
        this.saved = backup.keyspaces().stream()
                .filter(keyspace -> keyspace.name().equals(source))
                .findFirst()
                .orElseThrow(
                        () -> new RefusedException("the backup has no keyspace " + source + "; nothing was changed"));
        this.target = target;
        this.notes = notes;
        // A backup has no item for a default without limits, and only such an item creates a keyspace.
        Optional<BackupItem> limits = saved.limits().or(() -> Optional.of(BackupItem.keyspace(source, 0, 0)));
        this.writer = new KeyspaceWriter(stores, identity(backup.header(), source), target, limits, false);
    }

    /** The stores resume only a restore with the same id, so it mixes with neither another keyspace nor the whole backup. */
    static BackupHeader identity(BackupHeader header, String keyspace) {
        UUID id = UUID.nameUUIDFromBytes((header.clusterId() + "/" + keyspace).getBytes(StandardCharsets.UTF_8));
        return new BackupHeader(id.toString(), header.createdMs(), header.version(), header.shards());
    }

    /** Restores the keys, revisions, leases, users and limits into a keyspace that is missing or empty. */
    public Restore.Result whole(Restore.Options options, Progress progress) throws IOException, InterruptedException {
        if (target.equals(Contents.DEFAULT) && Preconditions.shards(stores) == 1) {
            return wholeKeyTable(options, progress);
        }
        boolean resumes = options.resumes();
        switch (writer.check(resumes)) {
            case Check.Accepted _, Check.Missing _ -> writer.begin(resumes);
            case Check.NotYet(String why) -> throw new RefusedException(why);
            case Check.InUse(String why) ->
                throw new RefusedException("the keyspace " + target
                        + " is not empty; nothing was changed. Restore beside it with --as NAME, bring deleted"
                        + " keys back with --prefix, or finish an interrupted restore with --resume: " + why);
        }
        try (RowWriter rows = new RowWriter(options.sortDirectory(), progress)) {
            read((row, ttlMs) -> {
                if (ttlMs > 0) {
                    lose(row, NO_TTL);
                } else {
                    rows.add(writer, row);
                    created += row.isKey() ? 1 : 0;
                    progress.add(row.isKey() ? 1 : 0, 0);
                }
            });
            rows.flush();
        }
        writer.finish();
        progress.done();
        return new Restore.Result(0, 0, created, losses());
    }

    /** With one shard, {@code default} has the keys of {@code /v1/kv}, which must be closed and get their ttls too. */
    private Restore.Result wholeKeyTable(Restore.Options options, Progress progress)
            throws IOException, InterruptedException {
        if (!saved.name().equals(Contents.DEFAULT) || backup.header().shards() > 1) {
            throw new RefusedException("in this cluster the keyspace default has the keys of /v1/kv, so it takes only"
                    + " the keyspace default of a backup with one shard; nothing was changed. Restore under another name"
                    + " with --as NAME, or create the missing keys with --prefix");
        }
        Restore restore = new Restore(stores, file, backup, options, notes);
        restore.takeOnlyDefault();
        restore.check().ifPresent(why -> {
            throw new RefusedException(why);
        });
        restore.begin();
        return restore.write(progress);
    }

    /**
     * Creates the missing keys with a prefix in a keyspace that is in use.
     *
     * @param login {@code NAME:PASSWORD} of one of etcd's users, for a keyspace that requires it
     */
    public Restore.Result prefix(String prefix, Optional<String> login, Progress progress)
            throws IOException, InterruptedException {
        user = login;
        byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
        boolean takesTtls = target.equals(Contents.DEFAULT) && Preconditions.shards(stores) == 1;
        read((row, ttlMs) -> {
            if (row.isKey() && startsWith(row.key(), start)) {
                if (ttlMs > 0 && !takesTtls) {
                    lose(row, NO_TTL);
                } else if (ttlMs > 0 || (row.hasContentType() && row.lease() == 0)) {
                    createByHttp(row, ttlMs, takesTtls ? "/v1" : "/v1/keyspaces/" + target);
                } else {
                    add(row.bytes());
                }
                progress.add(1, row.bytes().length);
            }
        });
        flush();
        if (created + present + lost == 0) {
            throw new RefusedException(
                    "the keyspace " + saved.name() + " of the backup has no key with that prefix; nothing was changed");
        }
        progress.done();
        return new Restore.Result(created, present, 0, losses());
    }

    private List<String> losses() {
        return lost == 0 ? List.of() : List.of("keys that cannot return, as named above: " + lost);
    }

    @FunctionalInterface
    private interface Rows {
        /** @param ttlMs the ttl that the key has in {@code /v1/kv}; 0 for none */
        void visit(EtcdRow row, long ttlMs) throws IOException, InterruptedException;
    }

    /** Reads the rows of the keyspace, with the content types and ttls of the keys that it shared with {@code /v1/kv}. */
    private void read(Rows rows) throws IOException, InterruptedException {
        boolean isShared = saved.name().equals(Contents.DEFAULT) && backup.sharesKeys();
        if (isShared && target.equals(Contents.DEFAULT) && Preconditions.shards(stores) > 1) {
            notes.accept("with several shards each API has its own keys, so /v1/kv gets none of these");
        }
        SharedKeys.Pairs pairs = (key, row) -> rows.visit(row.withContentType(key.contentType()), key.ttlMs());
        Contents.Visitor<InterruptedException> others = (item, keyspace) -> {
            if (item.isOfKeyspace() && !item.beginsKeyspace() && keyspace.equals(saved.name())) {
                rows.visit(new EtcdRow(item.value()), 0);
            } else if (!item.isOfKeyspace() && isShared) {
                pairs.visit(item, new EtcdRow(EtcdRow.createdAt(item, 1, 0)));
            }
        };
        if (isShared) {
            SharedKeys.read(file, backup, pairs, others);
        } else {
            backup.read(file, others);
        }
    }

    private static boolean startsWith(byte[] key, byte[] start) {
        return key.length >= start.length && Arrays.equals(key, 0, start.length, start, 0, start.length);
    }

    /** Only the HTTP API writes content types and ttls. It takes no login of etcd's users. */
    private void createByHttp(EtcdRow row, long ttlMs, String scope) throws IOException, InterruptedException {
        String path = scope
                + Paths.key(row.name().orElseThrow()).substring("/v1".length())
                + (ttlMs > 0 ? "?ttl=" + Math.max(ttlMs, Limits.TTL_MS_MIN) + "ms" : "");
        Answer response = stores.send(new Call(
                "PUT",
                path,
                Map.of("Content-Type", row.contentType(), "If-None-Match", "*"),
                Optional.of(row.value())));
        if (response.ok() || response.status() == 412) {
            count(row, response.ok() ? KeyOutcome.CREATED : KeyOutcome.EXISTS);
        } else if (response.status() == 403 && ttlMs == 0) {
            add(row.bytes());
        } else {
            throw Problem.of(response);
        }
    }

    private void add(byte[] row) throws IOException, InterruptedException {
        if (batch.size() == KeyOutcome.KEYS_MAX
                || batch.stream().mapToInt(each -> each.length).sum() + row.length > KeyspaceWriter.BODY_BYTES) {
            flush();
        }
        batch.add(row);
    }

    private void flush() throws IOException, InterruptedException {
        List<KeyOutcome> outcomes = batch.isEmpty() ? List.of() : writer.createMissing(batch, user);
        for (int i = 0; i < batch.size(); i++) {
            EtcdRow row = new EtcdRow(batch.get(i));
            count(row, outcomes.get(i));
            if (outcomes.get(i) == KeyOutcome.CREATED && row.hasContentType()) {
                notes.accept("restored without its content type: " + shown(row.key()));
            }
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
        notes.accept("not restored, since " + why + ": " + shown(row.key()));
    }

    private static String shown(byte[] key) {
        StringBuilder shown = new StringBuilder();
        for (byte each : Arrays.copyOf(key, Math.min(key.length, SHOWN_KEY_BYTES_MAX))) {
            shown.append(
                    each >= ' ' && each <= '~' && each != '\\'
                            ? Character.toString(each)
                            : "\\x" + HexFormat.of().toHexDigits(each));
        }
        return shown + (key.length > SHOWN_KEY_BYTES_MAX ? "..." : "");
    }
}
