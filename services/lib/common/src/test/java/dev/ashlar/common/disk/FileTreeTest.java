package dev.ashlar.common.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Concurrent deletion of one tree. An installation deletes the state that it has replaced in the background; the next
 * installation may delete the same tree meanwhile.
 */
class FileTreeTest {
    private static final int ROUNDS = 100;
    private static final int FILES = 50;

    @TempDir
    Path root;

    @Test
    void bothDeletionsSucceed() throws Exception {
        CyclicBarrier together = new CyclicBarrier(2);
        try (ExecutorService other = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < ROUNDS; round++) {
                Path old = tree("state-" + round + ".old");
                Future<?> background = other.submit(() -> {
                    together.await(30, TimeUnit.SECONDS);
                    FileTree.delete(old);
                    return null;
                });
                together.await(30, TimeUnit.SECONDS);
                FileTree.delete(old);
                assertThat(old).doesNotExist();
                background.get(30, TimeUnit.SECONDS);
            }
        }
    }

    private Path tree(String name) throws IOException {
        Path tree = Files.createDirectory(root.resolve(name));
        for (int i = 0; i < FILES; i++) {
            Files.createFile(tree.resolve(i + ".sst"));
        }
        return tree;
    }
}
