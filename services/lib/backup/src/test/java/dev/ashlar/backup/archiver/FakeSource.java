package dev.ashlar.backup.archiver;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import dev.ashlar.backup.archive.ArchivedEntry;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.backup.archive.Position;

/** A cluster with one shard, whose log a test appends to, releases and replaces. */
final class FakeSource implements Source {
    final List<ArchivedEntry> log = new ArrayList<>();
    String clusterId = "aaaaaaaa";
    long released;
    int pageEntries = 1;
    int pages;
    boolean allReplicasRespond = true;

    void append(String text) {
        log.add(new ArchivedEntry(1, (byte) 1, text.getBytes(StandardCharsets.UTF_8)));
    }

    private Position position(long index) {
        return index <= released
                ? Position.unknown(index)
                : log.get((int) index - 1).at(index);
    }

    @Override
    public Cluster discover() {
        return new Cluster(clusterId, 1);
    }

    @Override
    public Mark mark(String id, int shard) {
        return new Mark(position(log.size()), 4, 0, 0);
    }

    @Override
    public EntryRun entries(String id, int shard, long after, long until) throws IOException {
        if (!id.equals(clusterId) || after >= log.size()) {
            throw new IOException("no such entry");
        }
        if (after < released) {
            throw new ReleasedException("released", allReplicasRespond);
        }
        pages++;
        return new EntryRun(position(after), List.copyOf(log.subList((int) after, (int)
                Math.min(Math.min(until, log.size()), after + pageEntries))));
    }

    @Override
    public InputStream checkpoint(String id, int shard) {
        return new ByteArrayInputStream(new byte[] {(byte) log.size()});
    }
}
