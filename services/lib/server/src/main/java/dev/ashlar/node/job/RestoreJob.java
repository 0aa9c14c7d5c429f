package dev.ashlar.node.job;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupReader;
import dev.ashlar.common.backup.KeyspaceRows;

/**
 * The command of the Job that restores a backup into a new cluster: {@code restore PATH}, where the path is a backup or
 * a directory of backups.
 *
 * <ol>
 *   <li>Wait until the cluster answers, and read the key {@value #MARK}, which holds the state of the restore.
 *       {@code done}: exit, whatever clients have written or deleted since. {@code begun}: continue with the same file,
 *       even if there are newer ones. No such key: take the newest backup with keys ({@link BackupJob#content}), by the
 *       time in its header. The cluster that replaced a lost one may have been backed up too.
 *   <li>Before that, copy this backup from the bucket if the settings name one ({@link BucketCopies}).
 *   <li>Read the whole file: an incomplete or damaged one is refused before anything is written.
 *   <li>When a restore begins, check that the cluster has no keys, raise its revisions above the backup's, and write
 *       {@code begun}.
 *   <li>Create every key ({@link KeyCreation}).
 *   <li>Write {@code done}.
 * </ol>
 *
 * <p>So the Job can fail at any point and start again, and a Job object that is deleted and created again does no harm.
 * Settings as in {@link BackupJob}, and {@code ASHLAR_WAIT_S}, the time for which each request is retried while the
 * cluster is unavailable.
 *
 * <p>Exit codes: 0 success, 3 refused, 1 try again.
 */
final class RestoreJob {
    /**
     * Key with the state of the restore. It is never restored from a backup, since it describes the cluster that
     * contains it.
     */
    static final String MARK = "ashlar/restored";

    /** Prefix of the mark's value until the restore is complete; the name of the file follows. */
    static final String BEGUN = "begun ";

    private static final int EXIT_AGAIN = 1;
    private static final int EXIT_NO = 3;
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int WHOLE = 200;
    private static final int CREATED = 201;
    private static final int NOTHING = 204;
    private static final int CONFLICT = 409;
    private static final int KEYS_PER_LINE = 100_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, String> environment;
    private final StoreRequests store;

    private RestoreJob(HttpClient http, Map<String, String> environment) {
        this.environment = environment;
        this.store = new StoreRequests(http, environment);
    }

    static int run(Path path, Map<String, String> environment) {
        try (HttpClient http = Clients.of(StoreRequests.TIMEOUT, "ASHLAR_CA_FILE", environment)) {
            new RestoreJob(http, environment).restore(path);
            return 0;
        } catch (RefusedException | ApiFailure e) {
            System.out.println("restore: refused: " + e.getMessage());
            return EXIT_NO;
        } catch (IOException e) {
            System.out.println("restore: " + (e.getMessage() == null ? e : e.getMessage()));
            return EXIT_AGAIN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return EXIT_AGAIN;
        }
    }

    /** The backups in a directory, newest first; the file itself if {@code path} is a file. */
    private static List<Path> backups(Path path) throws IOException, RefusedException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        Map<Path, Long> created = new TreeMap<>(Comparator.reverseOrder());
        try (Stream<Path> files = Files.list(path)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".backup")).toList()) {
                created.put(file, createdMs(file));
            }
        }
        return created.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The file with which an earlier attempt began. */
    private static List<Path> begun(Path path, String state) throws RefusedException {
        Path file = Files.isDirectory(path) ? path.resolve(state.substring(BEGUN.length())) : path;
        if (!state.equals(BEGUN + file.getFileName()) || !Files.exists(file)) {
            throw new RefusedException("an earlier restore did not finish, and its file is missing here: " + state);
        }
        return List.of(file);
    }

    /** Backup to restore, and what it contains. */
    private record Chosen(Path file, BackupJob.Content content) {}

    /** The first backup with keys. Each candidate is read to its end. */
    private static Chosen withKeys(List<Path> backups, Path path) throws IOException, RefusedException {
        for (Path file : backups) {
            try {
                BackupJob.Content content = BackupJob.content(file);
                if (content.keys() > 0) {
                    return new Chosen(file, content);
                }
            } catch (BackupException damaged) {
                throw new IOException(file + ": " + damaged.getMessage(), damaged);
            }
            System.out.println(
                    "restore: skipped, because it has no keys or comes from a partly restored cluster: " + file);
        }
        throw new RefusedException("no backup with keys in " + path);
    }

    /**
     * The time at which a backup was started, according to its header: a file that was copied here, or recovered from a
     * disk, may have any name.
     */
    private static long createdMs(Path file) throws RefusedException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            return new BackupReader(in).header().createdMs();
        } catch (IOException unreadable) {
            throw new RefusedException("cannot determine the newest backup: " + file + ": " + unreadable.getMessage()
                    + ". Move it away, or name the file to restore");
        }
    }

    private void restore(Path path) throws IOException, InterruptedException, RefusedException, ApiFailure {
        HttpResponse<byte[]> mark = store.get(StoreRequests.key(MARK));
        String state = mark.statusCode() == WHOLE ? StoreRequests.text(mark) : "";
        if (state.startsWith("done")) {
            System.out.println("restore: this cluster was restored already (" + state + "), nothing was changed");
            return;
        }
        if (Files.isDirectory(path)) {
            BucketCopies.fetch(path, state.startsWith(BEGUN) ? state.substring(BEGUN.length()) : "", environment);
        } else if (!Files.exists(path)) {
            BucketCopies.fetch(
                    path.toAbsolutePath().getParent(), path.getFileName().toString(), environment);
        }
        Chosen chosen = withKeys(state.startsWith(BEGUN) ? begun(path, state) : backups(path), path);
        Path file = chosen.file();
        KeyspaceRows rows = new KeyspaceRows(chosen.content().header());
        if (!state.startsWith(BEGUN)) {
            refuseData();
        }
        for (String keyspace : chosen.content().keyspaces()) {
            await(keyspace, rows.question(keyspace));
        }
        if (!chosen.content().keyspaces().isEmpty()) {
            send(List.of(rows.begin()));
        }
        long keys;
        try (KeyCreation creation = new KeyCreation(store)) {
            if (!state.startsWith(BEGUN)) {
                beginAbove(chosen.content().above());
                byte[] begun = (BEGUN + file.getFileName()).getBytes(StandardCharsets.UTF_8);
                creation.add(new BackupItem(MARK, begun, "text/plain", 1, 1, 0));
                creation.finish();
            }
            keys = copy(file, creation, rows);
        }
        send(rows.rest());
        String done = "done " + file.getFileName() + ", " + keys + " keys";
        HttpResponse<byte[]> written = store.send(
                "PUT",
                StoreRequests.key(MARK),
                Map.of("Content-Type", "text/plain"),
                done.getBytes(StandardCharsets.UTF_8));
        if (written.statusCode() != WHOLE && written.statusCode() != CREATED) {
            throw new RefusedException("writing the key " + MARK + " failed with status " + written.statusCode());
        }
        System.out.println("restore: " + done);
    }

    /** Sends the items of a backup. Returns the number of its keys. */
    private long copy(Path file, KeyCreation creation, KeyspaceRows rows)
            throws IOException, InterruptedException, RefusedException {
        long keys = 0;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            BackupReader reader = new BackupReader(in);
            for (List<BackupItem> items = reader.next(); !items.isEmpty(); items = reader.next()) {
                for (BackupItem item : items) {
                    if (item.isOfKeyspace()) {
                        creation.finish();
                        send(rows.add(item));
                    } else if (!item.key().equals(MARK)) {
                        creation.add(item);
                        if (++keys % KEYS_PER_LINE == 0) {
                            System.out.println("restore: " + keys + " keys");
                        }
                    }
                }
            }
        }
        creation.finish();
        return keys;
    }

    /** Waits until the cluster takes a keyspace of etcd's API, which it does when it is finalized. */
    private void await(String keyspace, KeyspaceRows.Request question)
            throws IOException, InterruptedException, RefusedException {
        long endNanos = System.nanoTime() + store.waitNanos();
        for (boolean told = false; ; told = true) {
            HttpResponse<byte[]> response = store.send(question.method(), question.path(), Map.of(), question.body());
            if (KeyspaceRows.isYes(response.statusCode())) {
                return;
            }
            String why = "the backup has the keyspace " + keyspace + " of etcd's API: " + StoreRequests.text(response);
            if (response.statusCode() != CONFLICT) {
                throw new RefusedException(why);
            }
            if (System.nanoTime() - endNanos >= 0) {
                throw new IOException(why);
            }
            if (!told) {
                System.out.println("restore: waiting, since " + why);
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private void send(List<KeyspaceRows.Request> requests) throws IOException, InterruptedException, RefusedException {
        for (KeyspaceRows.Request request : requests) {
            HttpResponse<byte[]> response = store.send(request.method(), request.path(), Map.of(), request.body());
            if (response.statusCode() != NOTHING && response.statusCode() != WHOLE) {
                throw new RefusedException(
                        "the keys of etcd's API cannot be restored: " + StoreRequests.text(response));
            }
        }
    }

    /** Entity tags and fencing tokens of the lost cluster must not come again. A restore without that is still one. */
    private void beginAbove(long revision) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = store.send("POST", "/v1/revision?above=" + revision, Map.of(), new byte[0]);
        if (response.statusCode() != WHOLE) {
            System.out.println(
                    "restore: revisions (ETags) and fencing tokens begin anew, so clients must read again before"
                            + " they compare: " + StoreRequests.text(response));
        }
    }

    private void refuseData() throws IOException, InterruptedException, RefusedException {
        HttpResponse<byte[]> response = store.get("/v1/kv?limit=1&keys_only=true");
        if (response.statusCode() != WHOLE) {
            throw new RefusedException("listing the keys failed with status " + response.statusCode() + " "
                    + StoreRequests.text(response));
        }
        JsonNode items = JSON.readTree(response.body()).path("items");
        if (!items.isEmpty()) {
            throw new RefusedException(
                    "the cluster holds keys (" + items.path(0).path("key").asText()
                            + ", for example); a backup can only be restored into an empty cluster");
        }
    }
}
