package dev.ashlar.acceptance.cluster;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.launch.Programs;
import dev.ashlar.launch.Service;

/**
 * Command line of a service: a JVM with the built jar, or with {@code -Dashlar.acceptance.native=true} the native
 * executable. If the requested kind is not built, that is an error; the other kind is never used instead.
 */
public final class ServiceCommand {
    /** System property that selects native executables. */
    static final String NATIVE = "ashlar.acceptance.native";

    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";

    /**
     * Most processes of tests run only for seconds, so the optimizing compiler does not pay. Netty's leak detection is that
     * of the tests, and {@link LogCheck} finds its reports.
     */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:TieredStopAtLevel=1", "-D" + LEAK_DETECTION + "=" + System.getProperty(LEAK_DETECTION, "disabled"));

    private ServiceCommand() {}

    /** The command line of a service, with the same heap limit in all kinds. An earlier release has jars alone. */
    static List<String> of(Programs programs, Service service, Settings.Start start) {
        if (Boolean.getBoolean(NATIVE) && start != Settings.Start.ALWAYS_JVM && programs.equals(Programs.find())) {
            List<String> command = new ArrayList<>(programs.nativeCommand(service));
            command.add("-XX:+ExitOnOutOfMemoryError");
            return command;
        }
        return switch (start) {
            case FAST, ALWAYS_JVM -> programs.jvm(Programs.java(), service, JVM_OPTIONS);
            case AS_SHIPPED -> jvmAsShipped(programs, service);
        };
    }

    /** A JVM with the runnable jar and its class loader, as the images start a service. */
    public static List<String> jvmAsShipped(Programs programs, Service service) {
        List<String> command = Programs.javaWithOptions(Programs.java(), service, JVM_OPTIONS);
        command.addAll(List.of("-jar", programs.jar(service).toString()));
        return command;
    }
}
