package dev.ashlar.launch;

import java.util.ArrayList;
import java.util.List;

/**
 * The options of the JVMs that run stores and coordinators.
 *
 * <p>They make six processes fit a laptop: small heaps, and the serial collector, which has no threads that wake up
 * while nothing happens. Classes take 40 MiB, which would cost two full collections while a process starts.
 * Coordinators do little, again and again: the first compiler is enough for them, and compiling twice is most of what
 * they would do in their first minutes. What a store holds is in use for two collections of its young generation:
 * unless the survivors may fill their space, half of it is copied to the old generation to die there.
 */
public final class JvmFlags {
    /** What every JVM of ours needs, whatever it is for. */
    public static final List<String> NEEDED = List.of(
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "--add-opens=java.base/java.lang=ALL-UNNAMED");

    private static final String METASPACE = "-XX:MetaspaceSize=64m";

    private JvmFlags() {}

    /** The limit of the heap, which native executables know too. */
    public static String heap(Service service) {
        return service == Service.STORE ? "-Xmx256m" : "-Xmx128m";
    }

    /** All options of a service, without its heap. */
    public static List<String> of(Service service) {
        List<String> flags = new ArrayList<>(NEEDED);
        flags.add(METASPACE);
        flags.add(service == Service.STORE ? "-XX:TargetSurvivorRatio=90" : "-XX:TieredStopAtLevel=1");
        return List.copyOf(flags);
    }
}
