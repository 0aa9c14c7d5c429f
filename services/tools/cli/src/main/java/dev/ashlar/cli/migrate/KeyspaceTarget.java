package dev.ashlar.cli.migrate;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.protobuf.KeyspaceSetup;
import dev.ashlar.common.protobuf.ProtoReader;

import static dev.ashlar.common.protobuf.ProtoWriter.field;
import static dev.ashlar.common.protobuf.ProtoWriter.flag;
import static dev.ashlar.common.protobuf.ProtoWriter.joined;
import static dev.ashlar.common.protobuf.ProtoWriter.number;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The target keyspace of a migration, accessed through {@code POST /v1/keyspaces/{name}/copy}. This class encodes and
 * decodes the protobuf bodies by field number; see {@code CopyStep} and {@code CopyStatus} in state.proto.
 */
final class KeyspaceTarget implements Target {
    /**
     * The operations that a migration can request on its target keyspace. Do not reorder them: their ordinals are sent
     * as the values of {@code CopyStep.Kind} in state.proto.
     */
    private enum Kind {
        STATUS,
        BEGIN,
        WRITE,
        READ,
        CUTOVER,
        DISCARD
    }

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
        Answer response = stores.send(step(Kind.STATUS, source, NO_POSITION));
        if (Problem.isNotFound(response)) {
            return new Status(State.MISSING, new Progress(0, 0, NO_POSITION, new byte[0]), 1, 0, 0);
        }
        if (response.status() == 404) {
            throw new CliException(
                    ExitCode.REFUSED,
                    response.from() + " is no store, or runs a release without migrations; nothing was changed. Upgrade"
                            + " the cluster, and run `ashlar finalize`.");
        }
        if (!response.ok()) {
            throw Problem.of(response);
        }
        return status(response);
    }

    @Override
    public Optional<KeyspaceSetup> setup() throws InterruptedException {
        Answer response = stores.send(new Call("POST", path + "/copy?check=true", Map.of(), Optional.empty()));
        if (response.status() == 400) {
            return Optional.empty(); // An older store rejects the parameter "check".
        }
        if (!response.ok()) {
            throw Problem.of(response);
        }
        try {
            return Optional.of(KeyspaceSetup.read(new ProtoReader(response.body())));
        } catch (IOException malformed) {
            throw notUnderstood(response);
        }
    }

    @Override
    public void create() throws InterruptedException {
        stores.ask(new Call("PUT", path, Map.of(), Optional.empty()));
    }

    @Override
    public Status begin(long source, long base) throws InterruptedException {
        return status(stores.ask(step(Kind.BEGIN, source, new Position(base, 0))));
    }

    @Override
    public Status write(long source, Position at, Part part) throws InterruptedException {
        ByteArrayOutputStream rows = new ByteArrayOutputStream();
        part.keys().forEach(key -> rows.writeBytes(field(4, key.encoded())));
        part.changes()
                .forEach(change -> rows.writeBytes(field(
                        6, flag(1, change.isDeletion()), field(2, change.key().encoded()))));
        part.leases().forEach((id, ttlS) -> rows.writeBytes(field(8, number(1, id), number(2, ttlS))));
        return status(stores.ask(step(
                Kind.WRITE, source, at, rows.toByteArray(), flag(5, part.advances()), flag(7, part.endsRevision()))));
    }

    @Override
    public void clearLeases(long source, Position at) throws InterruptedException {
        stores.ask(step(Kind.WRITE, source, at, flag(11, true)));
    }

    @Override
    public Page keysAfter(byte[] last) throws InterruptedException {
        Answer response = stores.ask(step(Kind.READ, 0, NO_POSITION, field(10, last)));
        try {
            ProtoReader status = new ProtoReader(response.body());
            List<KeyValue> keys = new ArrayList<>();
            for (ProtoReader key : status.messages(7)) {
                keys.add(KeyValue.read(key));
            }
            return new Page(progress(status.message(3)).position(), keys);
        } catch (IOException malformed) {
            throw notUnderstood(response);
        }
    }

    @Override
    public Optional<List<KeyValue>> listedAfter(byte[] last) throws InterruptedException {
        String from = new String(last, UTF_8);
        String first = path + "/kv?limit=1000" + (from.isEmpty() ? "" : "&from=" + Paths.encoded(from));
        List<KeyValue> keys = new ArrayList<>();
        for (String next = first; ; ) {
            Answer response = stores.send(Call.get(next));
            if (response.status() == 403) {
                return Optional.empty();
            }
            if (!response.ok()) {
                throw Problem.of(response);
            }
            JsonValue page = JsonValue.of(response);
            for (JsonValue item : page.path("items")) {
                String key = item.path("key").asText();
                long revision = item.path("revision").asLong();
                byte[] value = Base64.getDecoder().decode(item.path("value").asText());
                if (!key.equals(from)) {
                    keys.add(new KeyValue(key.getBytes(UTF_8), revision, revision, 0, value, 0));
                }
            }
            if (!keys.isEmpty() || !page.path("cursor").isText()) {
                return Optional.of(keys);
            }
            next = first + "&cursor=" + Paths.encoded(page.path("cursor").asText());
        }
    }

    @Override
    public Status cutOver(long source, Position at, int leases, byte[] auth) throws InterruptedException {
        return status(stores.ask(step(Kind.CUTOVER, source, at, field(9, auth), number(12, leases))));
    }

    @Override
    public Status discard(Progress copy) throws InterruptedException {
        return status(stores.ask(step(Kind.DISCARD, copy.source(), new Position(copy.base(), 0))));
    }

    private Call step(Kind kind, long source, Position position, byte[]... more) {
        @SuppressWarnings("EnumOrdinal") // The ordinal is the protobuf enum number.
        byte[] body = joined(
                number(1, kind.ordinal()),
                number(2, source),
                field(3, number(1, position.revision()), number(2, position.changes())),
                joined(more));
        return new Call("POST", path + "/copy", Map.of("Content-Type", "application/octet-stream"), Optional.of(body));
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the protobuf enum number.
    private static Status status(Answer response) {
        try {
            ProtoReader status = new ProtoReader(response.body());
            long state = status.number(2);
            if (state < 0 || state >= State.MISSING.ordinal()) {
                throw notUnderstood(response);
            }
            return new Status(
                    State.values()[(int) state],
                    progress(status.message(3)),
                    status.number(4),
                    status.number(5),
                    status.number(6));
        } catch (IOException malformed) {
            throw notUnderstood(response);
        }
    }

    private static Progress progress(ProtoReader progress) throws IOException {
        ProtoReader position = progress.message(3);
        return new Progress(
                progress.number(1),
                progress.number(2),
                new Position(position.number(1), (int) position.number(2)),
                progress.bytes(4));
    }

    private static CliException notUnderstood(Answer response) {
        return new CliException(
                ExitCode.REFUSED,
                "the response of " + response.from() + " is not understood. Is it a store of Ashlar?");
    }
}
