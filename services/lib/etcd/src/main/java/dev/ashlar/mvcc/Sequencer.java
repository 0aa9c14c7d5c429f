package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;

/**
 * The sequence numbers (the revisions that {@code /v1/kv} reports) and the history of {@code /v1/kv}, for the keyspace
 * that holds its keys. Each change of a key that is valid in {@code /v1/kv} takes the next number, whichever API has
 * made the change. Applying thread only.
 */
public interface Sequencer {
    /** For a keyspace that only etcd's API reaches. */
    Sequencer NONE = new Sequencer() {
        @Override
        public long last() {
            return 0;
        }

        @Override
        public boolean canName(ByteString key) {
            return false;
        }

        @Override
        public long firstInHistory() {
            return Long.MAX_VALUE;
        }

        @Override
        public void changed(Change change) {
            // No change has a number.
        }
    };

    /**
     * A change that has taken a number.
     *
     * @param value empty for a deletion
     */
    record Change(ByteString key, Optional<KeyVersion> before, KeyVersion after, ByteString value) {}

    /** The last sequence number that was taken. */
    long last();

    /** Whether a key is valid in {@code /v1/kv}. */
    boolean canName(ByteString key);

    /**
     * The lowest sequence number that the history may refer to. The values of versions from that number on outlive a
     * compaction.
     */
    long firstInHistory();

    /** Receives the changes of a command in their order, once the command can no longer be refused. */
    void changed(Change change) throws IOException;
}
