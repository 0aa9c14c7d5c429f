package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;

/** An unpacked archive of data that a release wrote. The README in {@value #FOLDER} describes the archives. */
record Archive(Path directory) {
    private static final String FOLDER = "services/tests/acceptance/released";
    private static final byte[] ZEROS = new byte[64 << 10];

    /** Unpacks an archive, such as {@code format3}, into an empty directory. */
    static Archive unpack(String name, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(folder().resolve(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    copySparse(zip, path);
                }
            }
        }
        return new Archive(directory);
    }

    static Path folder() {
        return LocalCluster.home().resolve(FOLDER);
    }

    /** The data directory of {@code ashlar dev}. */
    Path data() {
        return directory.resolve("data");
    }

    /** The numbers of stores, coordinators and shards of the data directory. */
    ClusterSize size() throws IOException {
        return Http.JSON.readValue(data().resolve("layout.json").toFile(), ClusterSize.class);
    }

    /** The {@code --port-offset} with which the data directory was written. */
    int portOffset() throws IOException {
        return expected().path("port_offset").asInt(5_000);
    }

    /** The file of a backup or of a snapshot. */
    Path backup() {
        return directory.resolve("backup");
    }

    /** What a cluster with this data must return. */
    JsonNode expected() throws IOException {
        return Http.JSON.readTree(directory.resolve("expected.json").toFile());
    }

    /** Log segments are preallocated: a data directory has 450 MB of zeros, which need not be written. */
    private static void copySparse(InputStream from, Path to) throws IOException {
        byte[] block = new byte[ZEROS.length];
        try (RandomAccessFile file = new RandomAccessFile(to.toFile(), "rw")) {
            long size = 0;
            for (int read; (read = from.readNBytes(block, 0, block.length)) > 0; size += read) {
                if (!Arrays.equals(block, 0, read, ZEROS, 0, read)) {
                    file.seek(size);
                    file.write(block, 0, read);
                }
            }
            file.setLength(size);
        }
    }
}
