package dev.ashlar.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the CPU time and memory of processes from Linux's /proc. A process that has exited counts as zero. */
public final class ProcessStat {
    /**
     * Clock ticks per second (USER_HZ), the unit of CPU times in /proc. It is 100 regardless of the kernel's timer
     * frequency.
     */
    private static final double TICKS_PER_SECOND = 100;

    private ProcessStat() {}

    /**
     * The total resource usage of several processes since they started.
     *
     * @param cpuSeconds user and system CPU time
     * @param rssBytes current resident memory
     * @param peakRssBytes the sum of each process's peak resident memory
     */
    public record Sample(double cpuSeconds, long rssBytes, long peakRssBytes) {
        /** Returns the CPU time used between an earlier sample and this one, and the memory usage at this sample. */
        public Usage since(Sample earlier) {
            return new Usage(cpuSeconds - earlier.cpuSeconds, rssBytes, peakRssBytes);
        }
    }

    /** The total CPU time of several processes during an interval, and their memory at its end. */
    public record Usage(double cpuSeconds, long rssBytes, long peakRssBytes) {}

    /** Samples the total CPU time and memory of the given processes. */
    public static Sample sample(List<Long> pids) {
        double cpu = 0;
        long rss = 0;
        long peak = 0;
        for (long pid : pids) {
            Path dir = Path.of("/proc", Long.toString(pid));
            cpu += read(dir.resolve("stat")).map(ProcessStat::cpuSeconds).orElse(0.0);
            String status = read(dir.resolve("status")).orElse("");
            rss += bytesOf(status, "VmRSS:");
            peak += bytesOf(status, "VmHWM:");
        }
        return new Sample(cpu, rss, peak);
    }

    /** CPU seconds of this Java process since it started. */
    public static double cpuSecondsOfThisProcess() {
        return sample(List.of(ProcessHandle.current().pid())).cpuSeconds();
    }

    /**
     * Returns utime + stime of a /proc/PID/stat line, in seconds. The process name may contain spaces and parentheses.
     */
    static double cpuSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).trim().split(" ", -1);
        // In proc(5), user and system CPU time are fields 14 and 15. The array starts at field 3, after the process
        // name, so their indexes are 11 and 12.
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    /** Parses a "Name: 123 kB" line of /proc/PID/status into bytes; 0 if it is absent. */
    static long bytesOf(String status, String name) {
        return status.lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                .findFirst()
                .orElse(0);
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
