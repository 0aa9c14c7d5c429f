package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import dev.ashlar.common.disk.FileTree;
import dev.ashlar.raft.SnapshotFiles;

/** Files of a RocksDB checkpoint: hard links to table files, and some small files of its own. */
record CheckpointFiles(long index, long origin, Path directory, Consumer<StateDamagedException> whenDamaged)
        implements SnapshotFiles {
    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    // Files left by opening the checkpoint to read its index; not part of the state.
                    .filter(name -> !name.startsWith("LOG") && !name.equals("LOCK"))
                    .sorted()
                    .toList();
        }
    }

    /** RocksDB never changes a table file after writing it, and never reuses its name. */
    @Override
    public boolean isImmutable(String name) {
        return TableFiles.isTable(name);
    }

    @Override
    public void verify(String name) throws IOException {
        try {
            TableFiles.verify(directory.resolve(name));
        } catch (StateDamagedException e) {
            whenDamaged.accept(e);
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        FileTree.delete(directory);
    }
}
