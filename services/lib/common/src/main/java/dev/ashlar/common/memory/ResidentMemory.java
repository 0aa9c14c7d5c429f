package dev.ashlar.common.memory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Resident set size of this process: the heap, RocksDB and everything else that it has in RAM. */
public final class ResidentMemory {
    private ResidentMemory() {}

    /** In bytes; NaN on a system without {@code /proc}. */
    public static double bytes() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.matches("VmRSS:\\s*\\d+ kB"))
                    .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")) * 1024)
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException notLinux) {
            return Double.NaN;
        }
    }
}
