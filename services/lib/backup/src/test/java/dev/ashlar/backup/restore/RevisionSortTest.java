package dev.ashlar.backup.restore;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RevisionSortTest {
    private static final List<Integer> REVISIONS =
            IntStream.range(0, 200).boxed().toList();

    @Test
    void rowsOfManyRunsArriveInOrderAndLeaveNoFile() throws Exception {
        // The system's temporary directory may be a tmpfs, which the sort does not use.
        Path directory = Files.createTempDirectory(Path.of("target"), "sort-");

        assertThat(sort(Optional.of(directory))).isEqualTo(REVISIONS);

        assertThat(directory).isEmptyDirectory();
        Files.delete(directory);
    }

    @Test
    void everyRowArrivesWithoutAUsableDirectory() throws Exception {
        for (String unusable : List.of("target/missing", "pom.xml")) {
            assertThat(sort(Optional.of(Path.of(unusable)))).containsExactlyInAnyOrderElementsOf(REVISIONS);
        }
        assertThat(sort(Optional.empty())).containsExactlyInAnyOrderElementsOf(REVISIONS);
    }

    /** Sorts each half on its own, as for two keyspaces. */
    private static List<Integer> sort(Optional<Path> directory) throws Exception {
        List<Integer> arrived = new ArrayList<>();
        try (RevisionSort sort = new RevisionSort(directory, 300_000, row -> {
            arrived.add(ByteBuffer.wrap(row).getInt());
            assertThat(row).isEqualTo(row(arrived.getLast()));
        })) {
            for (int first : List.of(0, 100)) {
                List<Integer> half = new ArrayList<>(REVISIONS.subList(first, first + 100));
                Collections.shuffle(half, new Random(1));
                for (int revision : half) {
                    sort.add(revision, row(revision));
                }
                sort.drain();
            }
        }
        return arrived;
    }

    private static byte[] row(int revision) {
        byte[] row = new byte[Integer.BYTES + 401 * revision];
        new Random(revision).nextBytes(row);
        return ByteBuffer.wrap(row).putInt(revision).array();
    }
}
