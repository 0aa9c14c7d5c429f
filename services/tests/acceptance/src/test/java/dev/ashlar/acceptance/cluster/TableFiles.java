package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Damage to the table files of RocksDB. */
public final class TableFiles {
    private TableFiles() {}

    /** Flips a byte in a data block of the largest table file below a directory. */
    public static void flipByte(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
                long at = file.length() / 3;
                file.seek(at);
                int was = file.read();
                file.seek(at);
                file.write(was ^ 0x20);
            }
        }
    }
}
