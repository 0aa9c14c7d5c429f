package dev.ashlar.backup.restore;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.error.ErrorCode;

import static dev.ashlar.common.backup.ShardManifest.RESTORE_BEGUN;
import static dev.ashlar.common.backup.ShardManifest.RESTORE_DONE;

/**
 * What a cluster says about its last restore. The closed keys decide whether a restore is unfinished, and the key
 * {@value ShardManifest#RESTORE_MARK} records its file. The Job creates that key. Whoever ends a restore updates it, but
 * the command line adds it to no cluster, since a restore by hand has always given exactly the saved keys.
 *
 * @param mark the value of the key; empty if it is missing
 * @param isClosed whether the keys of {@code /v1/kv} are closed
 * @param hasRestoreId whether the stores would refuse to continue the closed keys with another backup
 */
public record RestoreRecord(String mark, boolean isClosed, boolean hasRestoreId) {
    /** Of a cluster that has no shards. */
    public static final RestoreRecord NONE = new RestoreRecord("", false, false);

    public static RestoreRecord of(ApiClient stores) throws InterruptedException {
        String mark = read(stores);
        boolean isClosed = !Survey.hasOldFormat(stores) && KeyGate.isClosed(stores);
        return new RestoreRecord(
                mark, isClosed, isClosed && Survey.closedKeyspaces(stores).contains(Contents.DEFAULT));
    }

    /** Whether a restore has closed a keyspace, and not opened it again. */
    public static boolean isUnfinished(ApiClient stores, String keyspace) throws InterruptedException {
        return Survey.closedKeyspaces(stores).contains(keyspace);
    }

    /** Whether a restore has ended. While the keys are closed, the mark may be that of the saved cluster. */
    public boolean isDone() {
        return mark.startsWith(RESTORE_DONE) && !isClosed;
    }

    public boolean isDoneWith(String fileName) {
        return isDone() && (mark + ",").startsWith(RESTORE_DONE + fileName + ",");
    }

    /** The name of the file with which a Job has begun. */
    public Optional<String> begunWith() {
        return begunWith(mark);
    }

    private static Optional<String> begunWith(String mark) {
        return mark.startsWith(RESTORE_BEGUN) ? Optional.of(mark.substring(RESTORE_BEGUN.length())) : Optional.empty();
    }

    /** Whether a Job continues a restore, which it or the command line has begun. */
    public boolean isResumable() {
        return begunWith().isPresent() || hasRestoreId;
    }

    /** The mark of a restore that has ended. */
    public static String done(String fileName, Backup backup, Restore.Result result) {
        long onlyOfEtcd = backup.allKeys() - backup.keys();
        return RESTORE_DONE + fileName + ", " + (result.created() + result.present() + onlyOfEtcd) + " keys";
    }

    static void begin(ApiClient stores, Request request) throws InterruptedException {
        write(stores, RESTORE_BEGUN + request.fileName());
    }

    /**
     * Records the end of a restore. The keys are open by then, so a failure only warns, unless the Job's next attempt can
     * write the mark. A full quota refuses the put like any other: an exemption would change what a log entry does.
     *
     * @param hasWrittenKv whether the restore included {@code /v1/kv}, and so the place of the backup's own mark
     */
    static void end(
            ApiClient stores,
            Request request,
            Backup backup,
            boolean hasWrittenKv,
            Restore.Result result,
            Consumer<String> notes)
            throws InterruptedException {
        try {
            String before = request.resumes() && !request.isJob() ? read(stores) : "";
            // The mark lets the cluster rotate the backups of its source, which have more than one keyspace.
            boolean isRecorded = request.only().isPresent()
                    ? begunWith(before).isPresent()
                    : !before.isEmpty() || (hasWrittenKv && backup.restoreMark().isPresent());
            if (request.isJob() || isRecorded) {
                // The operator's copy of the Job's file may have another name.
                write(stores, done(begunWith(before).orElse(request.fileName()), backup, result));
            }
        } catch (AshlarException refused) {
            if (request.isJob()
                    && !refused.code().equals(ErrorCode.KEYSPACE_FULL.code())
                    && !KeyGate.needsLogin(refused)) {
                throw refused;
            }
            notes.accept("the restore has ended and the keys are open, but the key " + ShardManifest.RESTORE_MARK
                    + " does not record it, which stops no backup: " + refused.getMessage());
        }
    }

    static String read(ApiClient stores) throws InterruptedException {
        Answer mark = KeyGate.read(stores, Paths.key(ShardManifest.RESTORE_MARK));
        if (!mark.ok() && mark.status() != 404 && !KeyGate.needsLogin(mark)) {
            throw Problem.of(mark);
        }
        return mark.ok() ? new String(mark.body(), StandardCharsets.UTF_8).strip() : "";
    }

    private static void write(ApiClient stores, String mark) throws InterruptedException {
        stores.ask(new Call(
                "PUT",
                Paths.key(ShardManifest.RESTORE_MARK),
                Map.of("Content-Type", "text/plain"),
                Optional.of(mark.getBytes(StandardCharsets.UTF_8))));
    }
}
