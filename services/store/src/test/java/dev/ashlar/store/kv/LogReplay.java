package dev.ashlar.store.kv;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.raft.LogEntry;

/**
 * Applies a log that {@link LeaderAtLimits} has written, and prints the checksum. It uses only classes that release 0.2.0 has,
 * so with the main and test classes of that release, and a large heap,
 * it gives the checksums that {@link ApplyAtLimitsTest} expects.
 */
final class LogReplay {
    private LogReplay() {}

    public static void main(String[] files) throws IOException {
        for (String file : files) {
            try (KvFixture kv = new KvFixture();
                    DataInputStream log =
                            new DataInputStream(new BufferedInputStream(Files.newInputStream(Path.of(file))))) {
                while (log.available() > 0) {
                    List<byte[]> commands = new ArrayList<>();
                    for (int left = log.readInt(); left > 0; left--) {
                        commands.add(log.readNBytes(log.readInt()));
                    }
                    kv.shard.apply(new LogEntry(++kv.index, commands, List.of()));
                    kv.shard.endOfTurn();
                }
                System.out.println(
                        file + " " + Long.toHexString(kv.shard.checksum().checksum()));
            }
        }
    }
}
