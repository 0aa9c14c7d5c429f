package dev.ashlar.measure.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The bytes of heap that a server has allocated since its start. NaN if its metrics do not tell. */
final class Allocation {
    private static final Pattern GO_TOTAL = Pattern.compile("(?m)^go_memstats_alloc_bytes_total (\\S+)$");
    private static final Pattern HEAP_USED = Pattern.compile("(?m)^jvm_memory_used_bytes\\{area=\"heap\".*} (\\S+)$");
    private static final Pattern COLLECTION = Pattern.compile("([\\d.]+)M->([\\d.]+)M");
    private static final int ATTEMPTS = 3;

    private Allocation() {}

    static double ofGo(String metrics) {
        return sum(GO_TOTAL, metrics);
    }

    /**
     * What the logged garbage collections have freed, and what the heap holds now. A native executable has no counter of its
     * allocation. A collection between the two readings would count twice, so they are repeated. If every attempt meets one,
     * the collections are so frequent that the error is small.
     */
    static double ofJava(Path log, Supplier<String> metrics) throws IOException {
        double freed = freedBytes(log);
        for (int attempt = 1; ; attempt++) {
            double used = sum(HEAP_USED, metrics.get());
            double freedAfter = freedBytes(log);
            if (freedAfter == freed || attempt == ATTEMPTS) {
                return freedAfter + used;
            }
            freed = freedAfter;
        }
    }

    private static double freedBytes(Path log) throws IOException {
        return COLLECTION
                        .matcher(Files.readString(log, StandardCharsets.ISO_8859_1))
                        .results()
                        .mapToDouble(mib -> Double.parseDouble(mib.group(1)) - Double.parseDouble(mib.group(2)))
                        .sum()
                * (1 << 20);
    }

    private static double sum(Pattern series, String metrics) {
        return series.matcher(metrics)
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .reduce(Double::sum)
                .orElse(Double.NaN);
    }
}
