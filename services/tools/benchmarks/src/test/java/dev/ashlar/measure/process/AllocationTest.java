package dev.ashlar.measure.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class AllocationTest {
    private static final String NATIVE =
            "[1.2s] GC(0) Pause Incremental GC (Collect on allocation) 30.50M->10.00M 5ms\n";
    private static final String JVM = "[0.9s][info][gc] GC(1) Pause Young (Allocation Failure) 40M->30M(300M) 2ms\n";

    @TempDir
    Path folder;

    @Test
    void freedAndUsedHeapAreAddedUp() throws IOException {
        Path log = Files.writeString(folder.resolve("log"), NATIVE + JVM);

        double bytes = Allocation.ofJava(log, () -> """
                jvm_memory_used_bytes{area="heap",id="eden space"} 1048576.0
                jvm_memory_used_bytes{area="nonheap",id="Metaspace"} 9.9E7
                jvm_memory_used_bytes{area="heap",id="old generation space"} 524288.0
                """);

        assertThat(bytes).isEqualTo(32 << 20);
    }

    @Test
    void aCollectionBetweenTheReadingsCountsOnce() throws IOException {
        Path log = Files.writeString(folder.resolve("log"), "");
        Iterator<Integer> usedMib = List.of(40, 30).iterator();

        double bytes = Allocation.ofJava(log, () -> {
            try {
                Files.writeString(log, JVM);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return "jvm_memory_used_bytes{area=\"heap\",id=\"eden\"} " + (usedMib.next() << 20);
        });

        assertThat(bytes).isEqualTo(40 << 20);
    }

    @Test
    void missingMetricsAreNoMeasurement() throws IOException {
        assertThat(Allocation.ofJava(Files.writeString(folder.resolve("log"), NATIVE), () -> ""))
                .isNaN();
        assertThat(Allocation.ofGo("")).isNaN();
        assertThat(Allocation.ofGo("go_memstats_alloc_bytes_total 1.5e+09\n")).isEqualTo(1.5e9);
    }
}
