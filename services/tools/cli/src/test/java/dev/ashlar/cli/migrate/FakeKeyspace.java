package dev.ashlar.cli.migrate;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.KeyspaceSetup;

import static dev.ashlar.cli.migrate.FakeEtcd.nameOf;
import static org.assertj.core.api.Assertions.assertThat;

/** A keyspace in memory, which fails the test for a step that the stores would refuse. */
final class FakeKeyspace implements Target {
    final NavigableMap<String, KeyValue> keys = new TreeMap<>();
    final Map<Long, Long> leases = new HashMap<>();
    State state = State.MISSING;
    String name = "team-a";
    long ownRevision = 1;
    long quotaBytes;
    KeyspaceSetup setup = KeyspaceSetup.newBuilder()
            .setClusterId(99)
            .setOnKubernetes(true)
            .setEndpoint("http://team-a.ashlar.svc:2379")
            .setSpareBytes(1 << 30)
            .setCompacted(true)
            .build();
    /** After so many more writes, one is applied and its response is lost for good. */
    int writesLeft = -1;

    int writes;
    Progress progress = new Progress(0, 0, new Position(0, 0), new byte[0]);

    @Override
    public String name() {
        return name;
    }

    @Override
    public Status status(long source) {
        long bytes = keys.values().stream().mapToLong(KeyValue::bytes).sum();
        return new Status(state, progress, ownRevision, bytes, quotaBytes);
    }

    @Override
    public KeyspaceSetup setup() {
        return setup;
    }

    @Override
    public void create() {
        state = State.EMPTY;
    }

    @Override
    public Status begin(long source, long base) {
        assertThat(state).isEqualTo(State.EMPTY);
        state = State.COPYING;
        progress = new Progress(source, base, new Position(base, 0), new byte[0]);
        return status(source);
    }

    @Override
    public Status write(long source, Position at, Part part) {
        assertThat(at).isEqualTo(progress.position());
        for (KeyValue key : part.keys()) {
            assertThat(key.modRevision()).isLessThanOrEqualTo(progress.base());
            keys.putIfAbsent(nameOf(key), key);
        }
        Position next = at;
        for (Source.Change change : part.changes()) {
            KeyValue before = keys.get(nameOf(change.key()));
            long revision = change.key().modRevision();
            assertThat(revision).isBetween(next.revision() + (next.changes() == 0 ? 1 : 0), next.revision() + 1);
            if (change.isDeletion()) {
                assertThat(before).isNotNull();
            } else {
                assertThat(change.key().version()).isEqualTo(before == null ? 1 : before.version() + 1);
            }
            FakeEtcd.apply(change, keys);
            next = new Position(revision, revision == next.revision() ? next.changes() + 1 : 1);
        }
        progress = new Progress(
                source,
                progress.base(),
                part.endsRevision() ? new Position(next.revision(), 0) : next,
                part.advances() ? part.keys().getLast().key() : progress.lastKey());
        leases.putAll(part.leases());
        writes++;
        if (writesLeft-- == 0) {
            throw new CliException(ExitCode.UNREACHABLE, "interrupted");
        }
        return status(source);
    }

    @Override
    public void clearLeases(long source, Position at) {
        leases.clear();
    }

    @Override
    public Page keysAfter(byte[] last) {
        return new Page(progress.position(), after(last).limit(2).toList());
    }

    private Stream<KeyValue> after(byte[] last) {
        return keys.tailMap(new String(last, StandardCharsets.UTF_8), false).values().stream();
    }

    @Override
    public Status cutOver(long source, Position at, int leaseCount, AuthRow auth) {
        assertThat(leases).hasSize(leaseCount);
        assertThat(at).isEqualTo(progress.position());
        state = State.CUT_OVER;
        ownRevision = at.revision();
        if (writesLeft-- == 0) {
            throw new CliException(ExitCode.UNREACHABLE, "interrupted");
        }
        return status(source);
    }

    @Override
    public Status discard(Progress copy) {
        state = keys.pollFirstEntry() == null ? State.EMPTY : State.DISCARDING;
        return status(0);
    }
}
