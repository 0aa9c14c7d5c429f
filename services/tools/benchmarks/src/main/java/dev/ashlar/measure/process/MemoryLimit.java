package dev.ashlar.measure.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The memory limit of a store in the manifests, enforced as a container runtime does it: each store gets a cgroup, which
 * also counts its page cache.
 *
 * @param parent a cgroup with the memory controller, version 1 or 2, in which this user may create others
 */
public record MemoryLimit(Path parent) {
    /** As in {@code gitops/base/store/statefulset.yaml}. */
    public static final int MIB = 768;

    /** The images give the heap 40 % of the limit. */
    private static final String HEAP = "-Xmx" + MIB * 40 / 100 + "m";

    /** Creates the cgroup of a process, and returns a command that starts the process in it. */
    List<String> apply(String name, List<String> command) {
        Path cgroup = parent.resolve(name);
        try {
            Files.createDirectories(cgroup);
            Path max = cgroup.resolve("memory.max");
            Files.writeString(
                    Files.exists(max) ? max : cgroup.resolve("memory.limit_in_bytes"), Long.toString((long) MIB << 20));
        } catch (IOException refused) {
            throw new UncheckedIOException(
                    "cannot set a memory limit below " + parent + ". It must be a writable cgroup with the memory"
                            + " controller",
                    refused);
        }
        return Stream.concat(
                        Stream.of("sh", "-c", "echo $$ > \"$0/cgroup.procs\" && exec \"$@\"", cgroup.toString()),
                        command.stream().map(word -> word.startsWith("-Xmx") ? HEAP : word))
                .toList();
    }
}
