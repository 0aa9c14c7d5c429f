package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.migrate.Grpc.StatusException;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.common.protobuf.ProtoReader;

import static dev.ashlar.common.protobuf.ProtoWriter.field;
import static dev.ashlar.common.protobuf.ProtoWriter.flag;
import static dev.ashlar.common.protobuf.ProtoWriter.joined;
import static dev.ashlar.common.protobuf.ProtoWriter.number;
import static dev.ashlar.common.protobuf.ProtoWriter.text;

/**
 * Reads from etcd 3.4 or later through its gRPC API. Every call only reads, so it is retried until the timeout. The
 * field numbers are those of etcd.proto.
 */
final class EtcdSource implements Source {
    private static final byte[] ZERO = {0};
    private static final long RETRY_MS = 250;

    /**
     * Target size in bytes of a page of keys read from etcd. Several range responses are merged into one page, because
     * copying or comparing each page takes additional requests to Ashlar.
     */
    private static final int PAGE_BYTES = 2 << 20;

    private static final int PAGE_KEYS = 4_096;

    private final SourceOptions options;
    private final Grpc grpc;
    private String token = "";
    private boolean needsLogin;
    /**
     * Whether any call to etcd has succeeded. Until then, a failure probably means a wrong address or TLS option, and
     * is not retried.
     */
    private boolean wasReached;

    private OptionalLong clusterId = OptionalLong.empty();
    private final PageBounds bounds = new PageBounds();
    private final ExecutorService readers = Executors.newFixedThreadPool(
            BATCH_MAX, Thread.ofPlatform().daemon().name("etcd-read-", 0).factory());

    EtcdSource(SourceOptions options) {
        this.options = options;
        this.needsLogin = !options.user().isEmpty();
        this.grpc = new Grpc(
                options.url(),
                ClientTls.of(options.caFile(), options.certificateFile(), options.keyFile()),
                options.timeout());
    }

    @Override
    public long clusterId() throws InterruptedException {
        return retried(() -> header(0).number(1));
    }

    @Override
    public long revision() throws InterruptedException {
        return retried(() -> header(0).number(3));
    }

    @Override
    public boolean isCompacted(long revision) throws InterruptedException {
        return retried(() -> unlessCompacted(() -> header(revision)).isEmpty());
    }

    @Override
    public Optional<Long> keyCount(long revision) throws InterruptedException {
        byte[] request = joined(field(1, ZERO), field(2, ZERO), number(4, revision), flag(9, true));
        return retried(() -> unlessCompacted(() -> call("KV/Range", request).number(4)));
    }

    @Override
    public long databaseBytes() throws InterruptedException {
        return retried(() -> call("Maintenance/Status").number(9));
    }

    /**
     * Fetches etcd's response header (cluster ID and revision) with the cheapest request, a count of one key. Fails if
     * the cluster ID differs from the one seen before.
     */
    private ProtoReader header(long revision) throws IOException {
        ProtoReader header = call("KV/Range", field(1, ZERO), number(4, revision), flag(9, true))
                .message(1);
        long id = header.number(1);
        if (clusterId.orElse(id) != id) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "another cluster responds at " + options.url()
                            + " now. Give --from the address of one member of the etcd.");
        }
        clusterId = OptionalLong.of(id);
        return header;
    }

    @Override
    public Optional<Page> keysAfter(byte[] last, long revision) throws InterruptedException {
        return retried(() -> unlessCompacted(() -> page(last, revision)));
    }

    private Page page(byte[] last, long revision) throws IOException {
        List<KeyValue> page = new ArrayList<>();
        long pageBytes = 0;
        while (pageBytes < PAGE_BYTES && page.size() < PAGE_KEYS) {
            ProtoReader response = range(page.isEmpty() ? last : page.getLast().key(), revision);
            List<KeyValue> keys = keysIn(response);
            long bytes = keys.stream().mapToLong(KeyValue::bytes).sum();
            page.addAll(keys);
            pageBytes += bytes;
            if (response.flag(3)) {
                bounds.wasFull(bytes, response.number(4));
            } else if (!bounds.widen()) {
                return new Page(page, true);
            }
        }
        return new Page(page, false);
    }

    private ProtoReader range(byte[] last, long revision) throws IOException {
        try {
            return call(
                    "KV/Range",
                    field(1, last, ZERO),
                    field(2, bounds.end(last)),
                    number(3, bounds.limit()),
                    number(4, revision));
        } catch (IOException failed) {
            boolean mayBeTooLarge = failed instanceof Grpc.TooLargeException
                    || failed instanceof InterruptedIOException
                    || is(failed, StatusException.RESOURCE_EXHAUSTED);
            if (mayBeTooLarge && bounds.shrink()) {
                return range(last, revision);
            }
            throw failed;
        }
    }

    private static List<KeyValue> keysIn(ProtoReader range) throws IOException {
        List<KeyValue> keys = new ArrayList<>();
        for (ProtoReader key : range.messages(2)) {
            keys.add(KeyValue.read(key));
        }
        return keys;
    }

    @Override
    public Optional<List<KeyValue>> replacedBy(List<Change> batch) throws InterruptedException {
        List<Callable<ProtoReader>> reads = new ArrayList<>();
        for (Change change : batch) {
            byte[] request =
                    joined(field(1, change.key().key()), number(4, change.key().modRevision() - 1));
            reads.add(() -> grpc.call("etcdserverpb.KV/Range", token, request));
        }
        return retried(() -> unlessCompacted(() -> readConcurrently(reads)));
    }

    private List<KeyValue> readConcurrently(List<Callable<ProtoReader>> reads)
            throws IOException, InterruptedException {
        loginIfNeeded();
        List<KeyValue> keys = new ArrayList<>();
        for (Future<ProtoReader> read : readers.invokeAll(reads)) {
            try {
                keys.addAll(keysIn(read.get()));
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
            }
        }
        return keys;
    }

    /**
     * Watches all keys. The {@code fragment} option is not used: etcd takes quadratic time to split a response, and
     * cannot be interrupted meanwhile.
     */
    @Override
    public Watch watch(long fromRevision) {
        byte[] create = field(1, field(1, ZERO), field(2, ZERO), number(3, fromRevision));
        Grpc.Stream responses = grpc.stream("etcdserverpb.Watch/Watch", token, create);
        return new Watch() {
            @Override
            public Changes next() throws IOException {
                while (true) {
                    Changes found =
                            changes(responses.nextPiece().orElseThrow(() -> new IOException("the watch has ended")));
                    if (!found.changes().isEmpty()) {
                        return found;
                    }
                }
            }

            @Override
            public void close() {
                responses.close();
            }
        };
    }

    private static Changes changes(Grpc.Piece piece) throws IOException {
        ProtoReader response = piece.fields();
        if (response.flag(4) || response.flag(5)) {
            throw new IOException(
                    "etcd has canceled the watch: " + (response.flag(5) ? "compacted" : response.text(6)));
        }
        List<Change> changes = new ArrayList<>();
        for (ProtoReader event : response.messages(11)) {
            changes.add(new Change(event.flag(1), KeyValue.read(event.message(2))));
        }
        return new Changes(changes, piece.endsMessage());
    }

    @Override
    public List<Long> leases() throws InterruptedException {
        return retried(() -> {
            List<Long> ids = new ArrayList<>();
            for (ProtoReader lease : call("Lease/LeaseLeases").messages(2)) {
                ids.add(lease.number(1));
            }
            return ids;
        });
    }

    @Override
    public OptionalLong grantedTtlS(long lease) throws InterruptedException {
        long ttlS =
                retried(() -> call("Lease/LeaseTimeToLive", number(1, lease)).number(4));
        return ttlS > 0 ? OptionalLong.of(ttlS) : OptionalLong.empty();
    }

    @Override
    public Accounts accounts() throws InterruptedException {
        return retried(() -> {
            Map<String, List<String>> users = new LinkedHashMap<>();
            for (String user : call("Auth/UserList").texts(2)) {
                users.put(user, call("Auth/UserGet", text(1, user)).texts(2));
            }
            Map<String, List<byte[]>> roles = new LinkedHashMap<>();
            for (String role : call("Auth/RoleList").texts(2)) {
                roles.put(
                        role,
                        call("Auth/RoleGet", text(1, role)).messages(2).stream()
                                .map(ProtoReader::bytes)
                                .toList());
            }
            return new Accounts(users.containsKey(Accounts.ROOT) && isAuthEnabled(), users, roles);
        });
    }

    private boolean isAuthEnabled() throws IOException {
        try {
            return call("Auth/AuthStatus").flag(2);
        } catch (StatusException failed) {
            if (failed.code() != StatusException.UNIMPLEMENTED) {
                throw failed;
            }
        }
        // etcd 3.4 lacks the AuthStatus call. Log in with empty credentials instead: the error tells whether
        // authentication is enabled.
        try {
            return login("", "").isPresent();
        } catch (StatusException refused) {
            if (says(refused, "authentication failed")) {
                return true;
            }
            throw refused;
        }
    }

    /** Logs in to etcd and returns the auth token; empty if authentication is not enabled. */
    private Optional<String> login(String user, String password) throws IOException {
        try {
            return Optional.of(grpc.call("etcdserverpb.Auth/Authenticate", "", joined(text(1, user), text(2, password)))
                    .text(2));
        } catch (StatusException refused) {
            if (says(refused, "authentication is not enabled")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    // ---- gRPC calls, retries and error messages

    private interface Calls<T> {
        T run() throws IOException, InterruptedException;
    }

    private void loginIfNeeded() throws IOException {
        if (needsLogin) {
            token = login(options.user(), options.password()).orElse("");
            needsLogin = false;
        }
    }

    private ProtoReader call(String method, byte[]... fields) throws IOException {
        loginIfNeeded();
        ProtoReader response = grpc.call("etcdserverpb." + method, token, joined(fields));
        wasReached = true;
        return response;
    }

    private static <T> Optional<T> unlessCompacted(Calls<T> calls) throws IOException, InterruptedException {
        try {
            return Optional.of(calls.run());
        } catch (StatusException refused) {
            if (says(refused, "has been compacted")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private <T> T retried(Calls<T> calls) throws InterruptedException {
        long start = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            try {
                return calls.run();
            } catch (IOException failed) {
                boolean hasExpired = !token.isEmpty()
                        && (is(failed, StatusException.UNAUTHENTICATED)
                                || says(failed, "revision of auth store is old"));
                needsLogin |= hasExpired;
                boolean hasTime = attempt == 1
                        || System.nanoTime() - start < options.timeout().toNanos();
                if (!hasTime || !(hasExpired || (wasReached && isTransient(failed)))) {
                    throw explained(failed);
                }
                Thread.sleep(RETRY_MS);
            }
        }
    }

    private static boolean isTransient(IOException failed) {
        return failed instanceof StatusException
                ? is(failed, StatusException.UNAVAILABLE)
                        || is(failed, StatusException.DEADLINE_EXCEEDED)
                        || says(failed, "too many requests")
                : !(failed instanceof Grpc.TooLargeException);
    }

    private static boolean is(IOException failed, int code) {
        return failed instanceof StatusException status && status.code() == code;
    }

    /** Whether an error message contains a phrase. etcd's errors can be told apart only by their texts. */
    private static boolean says(IOException failed, String words) {
        return String.valueOf(failed.getMessage()).contains(words);
    }

    private CliException explained(IOException failed) {
        String why =
                ValuePreview.printable(Objects.requireNonNullElse(failed.getMessage(), "the connection has ended"));
        return new CliException(
                isTransient(failed) ? ExitCode.UNREACHABLE : ExitCode.REFUSED,
                "the etcd at " + options.url() + " cannot be read: " + why + "." + advice(failed));
    }

    private String advice(IOException failed) {
        if (is(failed, StatusException.PERMISSION_DENIED) || says(failed, "user name is empty")) {
            return " Log in as a user with the role root, by --from-user or --from-cert.";
        }
        if (says(failed, "PKIX")) {
            return " Give its CA certificate with --from-cacert.";
        }
        if (wasReached || failed instanceof StatusException) {
            return "";
        }
        if (failed instanceof ConnectException || failed instanceof UnknownHostException) {
            return " --from takes the client URL of a member.";
        }
        return options.url().getScheme().equals("https")
                ? " If it requires a client certificate, give --from-cert and --from-key. Without TLS, write http://."
                : " If it uses TLS, write https://.";
    }

    @Override
    public void close() {
        readers.shutdownNow();
        grpc.close();
    }
}
