package dev.ashlar.acceptance.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import dev.ashlar.launch.ClusterPlan;
import dev.ashlar.launch.JvmFlags;
import dev.ashlar.launch.Ports;
import dev.ashlar.launch.Service;

/** The processes of a cluster under test. */
final class ProcessPlan {
    private ProcessPlan() {}

    /** Takes free ports for all processes. */
    static ClusterPlan.PortsOf freePorts(ClusterSize size) {
        List<Ports> taken = new ArrayList<>();
        for (int i = 0; i < size.coordinators() + size.stores(); i++) {
            taken.add(another(taken));
        }
        return (service, ordinal) ->
                taken.get(service == Service.COORDINATOR ? ordinal : size.coordinators() + ordinal);
    }

    /** Creates the processes, coordinators first, without starting them. */
    static List<ServerProcess> of(
            ClusterSize size, Path data, ClusterPlan.PortsOf ports, Path logs, Settings settings) {
        ClusterPlan cluster = new ClusterPlan(size.stores(), size.coordinators(), size.shards(), data, ports);
        List<ServerProcess> processes = new ArrayList<>();
        for (Service service : Service.values()) {
            for (int i = 0; i < cluster.count(service); i++) {
                processes.add(process(cluster, service, i, logs, settings));
            }
        }
        return List.copyOf(processes);
    }

    private static Ports another(List<Ports> taken) {
        return Stream.generate(FreePorts::take)
                .filter(ports -> taken.stream().allMatch(other -> Math.abs(other.http() - ports.http()) > 3))
                .findFirst()
                .orElseThrow();
    }

    private static ServerProcess process(
            ClusterPlan cluster, Service service, int ordinal, Path logs, Settings settings) {
        String name = service.name(ordinal);
        Map<String, String> environment = cluster.environment(service, ordinal);
        // Small segments, so that a test of some minutes sees segments being rotated and deleted.
        environment.put("ASHLAR_WAL_SEGMENT_BYTES", Integer.toString(8 << 20));
        settings.apply(name, environment);
        List<String> command = new ArrayList<>(ServiceCommand.of(settings.build(), service, settings.start()));
        if (service == Service.STORE) {
            settings.storeHeapMib()
                    .ifPresent(mib -> command.set(command.indexOf(JvmFlags.heap(service)), "-Xmx" + mib + "m"));
        }
        return new ServerProcess(
                name, cluster.ports().of(service, ordinal), command, environment, logs.resolve(name + ".log"));
    }
}
