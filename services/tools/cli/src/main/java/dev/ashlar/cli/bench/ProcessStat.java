package dev.ashlar.cli.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The total CPU time and resident memory of processes, from Linux's /proc. A process that has exited counts as zero. */
record ProcessStat(double cpuSeconds, long rssBytes) {
    /** USER_HZ, the unit of CPU times in /proc. It is 100 regardless of the kernel's timer frequency. */
    private static final double TICKS_PER_SECOND = 100;

    static ProcessStat of(List<Long> pids) {
        double cpu = 0;
        long rss = 0;
        for (long pid : pids) {
            cpu += read(pid, "stat").map(ProcessStat::cpuSecondsOf).orElse(0.0);
            rss += read(pid, "status").map(ProcessStat::rssBytesOf).orElse(0L);
        }
        return new ProcessStat(cpu, rss);
    }

    /** Returns the CPU time since an earlier sample, and the memory of this sample. */
    ProcessStat since(ProcessStat earlier) {
        return new ProcessStat(cpuSeconds - earlier.cpuSeconds, rssBytes);
    }

    /** Returns utime + stime of a line of /proc/PID/stat. The process name may contain spaces and parentheses. */
    static double cpuSecondsOf(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).trim().split(" ", -1);
        // In proc(5), they are fields 14 and 15. The array starts at field 3, after the process name.
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    static long rssBytesOf(String status) {
        return status.lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
                .sum();
    }

    private static Optional<String> read(long pid, String file) {
        try {
            return Optional.of(Files.readString(Path.of("/proc", Long.toString(pid), file)));
        } catch (IOException exited) {
            return Optional.empty();
        }
    }
}
