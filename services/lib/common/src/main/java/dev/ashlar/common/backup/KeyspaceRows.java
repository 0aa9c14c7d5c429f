package dev.ashlar.common.backup;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The keyspaces of a backup on their way back into a cluster: gathers their rows into requests, which are sent in this
 * order. Each may be sent twice. The keyspace {@code default} takes no other changes from the first request to the last, so
 * all other keys are restored in between. Not thread-safe.
 */
public final class KeyspaceRows {
    private static final int BODY_BYTES = 512 << 10;
    private static final byte[] NOTHING = {};
    /** Keyspace of the rows in front of which no keyspace begins. */
    static final String DEFAULT = "default";

    private static final int NO_CONTENT = 204;
    private static final int NOT_FOUND = 404;
    /** Tag of the last row of a keyspace, a {@code SavedRow} with the revision. */
    private static final byte LAST_ROW = 0x20;

    /** A request to a store. The answer to a successful one is 200 or 204. */
    @SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
    public record Request(String method, String path, byte[] body) {}

    private final String query;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private String keyspace = DEFAULT;
    /** Last row of the keyspace {@code default}: that of the backup, or one for a keyspace without keys. */
    private byte[] lastOfDefault = {LAST_ROW, 1};

    private boolean begun;

    public KeyspaceRows(BackupHeader backup) {
        this.query = "?backup=" + backup.clusterId() + "." + backup.createdMs();
    }

    /** A request that tells whether the cluster takes the rows of a keyspace. It changes nothing. */
    public Request question(String name) {
        return new Request("POST", "/v1/keyspaces/" + name + "/rows" + query + "&check=true", NOTHING);
    }

    /** A {@linkplain #question question} whose answer is no, too, when this very backup was restored there before. */
    public static Request questionWhetherNew(String name) {
        return new Request("POST", "/v1/keyspaces/" + name + "/rows?backup=none.0&check=true", NOTHING);
    }

    /** Whether an answer with this status to a {@linkplain #question question} means yes. A missing keyspace is created later. */
    public static boolean isYes(int status) {
        return status == NO_CONTENT || status == NOT_FOUND;
    }

    /** The first request. It is refused when the cluster does not take the rows, and then changes nothing. */
    public Request begin() {
        begun = true;
        return post(DEFAULT, NOTHING);
    }

    private Request post(String to, byte[] rows) {
        return new Request("POST", "/v1/keyspaces/" + to + "/rows" + query, rows);
    }

    /** Adds an item. Returns the requests for which there are enough of them. */
    public List<Request> add(BackupItem item) {
        boolean begins = item.beginsKeyspace();
        boolean full = body.size() > 0 && body.size() + item.value().length > BODY_BYTES;
        List<Request> requests = new ArrayList<>(begins || full ? gathered() : List.of());
        if (begins) {
            keyspace = item.keyspaceName();
            requests.add(new Request(
                    "PUT",
                    "/v1/keyspaces/" + keyspace + "?quota_bytes=" + item.keyspaceQuotaBytes() + "&requests_per_s="
                            + item.keyspaceRequestsPerS(),
                    NOTHING));
        } else if (keyspace.equals(DEFAULT) && item.value()[0] == LAST_ROW) {
            lastOfDefault = item.value();
        } else {
            write(item.value());
        }
        return requests;
    }

    private void write(byte[] row) {
        body.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(row.length).array());
        body.writeBytes(row);
    }

    private List<Request> gathered() {
        if (body.size() == 0) {
            return List.of();
        }
        Request next = post(keyspace, body.toByteArray());
        body.reset();
        return List.of(next);
    }

    /** Returns the last requests, for the time when all keys are restored; none if nothing was begun. */
    public List<Request> rest() {
        List<Request> requests = new ArrayList<>(gathered());
        if (begun) {
            keyspace = DEFAULT;
            write(lastOfDefault);
            requests.addAll(gathered());
        }
        return requests;
    }
}
