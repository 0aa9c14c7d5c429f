package dev.ashlar.launch;

import java.util.ArrayList;
import java.util.List;

/**
 * The options of the JVMs that run stores and coordinators, chosen so that six processes fit a laptop.
 *
 * <ul>
 *   <li>Heaps are small, and the serial collector has no threads that wake up while idle.
 *   <li>Loaded classes take 40 MiB, so a larger initial metaspace saves two full collections at startup.
 *   <li>Coordinators use only the C1 compiler: their work is light, and recompiling with C2 would dominate their
 *       CPU use in the first minutes.
 *   <li>A store's temporary objects live for two young-generation collections. Without a high
 *       {@code TargetSurvivorRatio}, half of them are promoted to the old generation just before they die.
 * </ul>
 */
public final class JvmFlags {
    /** The options that every Ashlar JVM needs. */
    public static final List<String> NEEDED = List.of(
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "--add-opens=java.base/java.lang=ALL-UNNAMED");

    private static final String METASPACE = "-XX:MetaspaceSize=64m";

    private JvmFlags() {}

    /** Returns a service's {@code -Xmx} option, which native executables accept too. */
    public static String heap(Service service) {
        return service == Service.STORE ? "-Xmx256m" : "-Xmx128m";
    }

    /** Returns all JVM options of a service except the heap limit. */
    public static List<String> of(Service service) {
        List<String> flags = new ArrayList<>(NEEDED);
        flags.add(METASPACE);
        flags.add(service == Service.STORE ? "-XX:TargetSurvivorRatio=90" : "-XX:TieredStopAtLevel=1");
        return List.copyOf(flags);
    }
}
