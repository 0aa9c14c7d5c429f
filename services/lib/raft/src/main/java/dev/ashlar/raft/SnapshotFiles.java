package dev.ashlar.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Snapshot of a state as files that can be streamed. {@link #close()} deletes the files. */
public interface SnapshotFiles extends AutoCloseable {
    /** The applied index of the state in the files. */
    long index();

    /**
     * Id of the database that the files come from; never 0. An {@linkplain #isImmutable immutable} file is the same in
     * every snapshot with the same origin.
     */
    long origin();

    /** Whether a file never changes after its creation and its name is never reused. */
    boolean isImmutable(String name);

    /**
     * Verifies a file by the checksums that the state wrote into it, if it has any. A failure that shows damage also sets
     * {@link StateMachine#fileDamage}. Blocks. Any thread.
     */
    default void verify(String name) throws IOException {}

    /** The directory of the files. */
    Path directory();

    /** The file names, relative to {@link #directory()}. */
    List<String> names() throws IOException;

    @Override
    void close() throws IOException;
}
