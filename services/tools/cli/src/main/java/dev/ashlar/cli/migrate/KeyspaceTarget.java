package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.CopyPosition;
import dev.ashlar.etcd.proto.CopyProgress;
import dev.ashlar.etcd.proto.CopyStatus;
import dev.ashlar.etcd.proto.CopyStep;
import dev.ashlar.etcd.proto.CopyStep.Kind;
import dev.ashlar.etcd.proto.Event.EventType;
import dev.ashlar.etcd.proto.KeyspaceSetup;

/** The target keyspace of a migration, accessed through {@code POST /v1/keyspaces/{name}/copy}. */
final class KeyspaceTarget implements Target {
    private static final Position NO_POSITION = new Position(0, 0);

    private final ApiClient stores;
    private final String name;
    private final String path;

    KeyspaceTarget(ApiClient stores, String name) {
        this.stores = stores;
        this.name = name;
        this.path = "/v1/keyspaces/" + Paths.encoded(name);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Status status(long source) throws InterruptedException {
        Answer response = stores.send(call(step(Kind.STATUS, source, NO_POSITION)));
        if (Problem.isNotFound(response)) {
            return new Status(State.MISSING, new Progress(0, 0, NO_POSITION, new byte[0]), 1, 0, 0);
        }
        if (!response.ok()) {
            throw Problem.of(response);
        }
        return status(response);
    }

    @Override
    public KeyspaceSetup setup() throws InterruptedException {
        Answer response = stores.ask(new Call("POST", path + "/copy?check=true", Map.of(), Optional.empty()));
        try {
            return KeyspaceSetup.parseFrom(response.body());
        } catch (IOException malformed) {
            throw notUnderstood(response);
        }
    }

    @Override
    public void create() throws InterruptedException {
        stores.ask(new Call("PUT", path + "?quota_bytes=0", Map.of(), Optional.empty()));
    }

    @Override
    public Status begin(long source, long base) throws InterruptedException {
        return status(run(step(Kind.BEGIN, source, new Position(base, 0))));
    }

    @Override
    public Status write(long source, Position at, Part part) throws InterruptedException {
        CopyStep.Builder step =
                step(Kind.WRITE, source, at).setAdvances(part.advances()).setEndsRevision(part.endsRevision());
        part.keys().forEach(key -> step.addKeys(key.message()));
        for (Source.Change change : part.changes()) {
            step.addChangesBuilder()
                    .setType(change.isDeletion() ? EventType.DELETE : EventType.PUT)
                    .setKv(change.key().message());
        }
        part.leases().forEach((id, ttlS) -> step.addLeasesBuilder().setId(id).setTtlS(ttlS));
        return status(run(step));
    }

    @Override
    public void clearLeases(long source, Position at) throws InterruptedException {
        run(step(Kind.WRITE, source, at).setClearsLeases(true));
    }

    @Override
    public Page keysAfter(byte[] last) throws InterruptedException {
        CopyStatus status = parse(run(step(Kind.READ, 0, NO_POSITION).setAfter(ByteString.copyFrom(last))));
        return new Page(
                progress(status.getProgress()).position(),
                status.getKeysList().stream().map(KeyValue::of).toList());
    }

    @Override
    public Status cutOver(long source, Position at, int leases, AuthRow auth) throws InterruptedException {
        return status(run(step(Kind.CUTOVER, source, at).setAuth(auth).setLeaseCount(leases)));
    }

    @Override
    public Status discard(Progress copy) throws InterruptedException {
        return status(run(step(Kind.DISCARD, copy.source(), new Position(copy.base(), 0))));
    }

    private static CopyStep.Builder step(Kind kind, long source, Position at) {
        CopyStep.Builder step = CopyStep.newBuilder().setKind(kind).setSource(source);
        step.getPositionBuilder().setRevision(at.revision()).setChanges(at.changes());
        return step;
    }

    private Answer run(CopyStep.Builder step) throws InterruptedException {
        return stores.ask(call(step));
    }

    private Call call(CopyStep.Builder step) {
        byte[] body = step.build().toByteArray();
        return new Call("POST", path + "/copy", Map.of("Content-Type", "application/octet-stream"), Optional.of(body));
    }

    private static CopyStatus parse(Answer response) {
        try {
            return CopyStatus.parseFrom(response.body());
        } catch (IOException malformed) {
            throw notUnderstood(response);
        }
    }

    private static Status status(Answer response) {
        CopyStatus status = parse(response);
        State state =
                switch (status.getState()) {
                    case IN_USE -> State.IN_USE;
                    case EMPTY -> State.EMPTY;
                    case COPYING -> State.COPYING;
                    case DISCARDING -> State.DISCARDING;
                    case CUT_OVER -> State.CUT_OVER;
                    case UNRECOGNIZED -> throw notUnderstood(response);
                };
        return new Status(
                state,
                progress(status.getProgress()),
                status.getKeyspaceRevision(),
                status.getBytes(),
                status.getQuotaBytes());
    }

    private static Progress progress(CopyProgress progress) {
        CopyPosition at = progress.getPosition();
        return new Progress(
                progress.getSource(),
                progress.getBase(),
                new Position(at.getRevision(), at.getChanges()),
                progress.getLastKey().toByteArray());
    }

    private static CliException notUnderstood(Answer response) {
        return new CliException(
                ExitCode.REFUSED,
                "the response of " + response.from() + " is not understood. Is it a store of Ashlar?");
    }
}
