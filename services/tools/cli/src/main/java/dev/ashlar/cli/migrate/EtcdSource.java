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

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.migrate.Grpc.StatusException;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.etcd.proto.AuthRoleGetRequest;
import dev.ashlar.etcd.proto.AuthRoleGetResponse;
import dev.ashlar.etcd.proto.AuthRoleListResponse;
import dev.ashlar.etcd.proto.AuthStatusResponse;
import dev.ashlar.etcd.proto.AuthUserGetRequest;
import dev.ashlar.etcd.proto.AuthUserGetResponse;
import dev.ashlar.etcd.proto.AuthUserListResponse;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.AuthenticateResponse;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.LeaseLeasesResponse;
import dev.ashlar.etcd.proto.LeaseStatus;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.Permission;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.ResponseHeader;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;

/** Reads from etcd 3.4 or later through its gRPC API. Every call only reads, so it is retried until the timeout. */
final class EtcdSource implements Source {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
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
        return retried(() -> header(0).getClusterId());
    }

    @Override
    public long revision() throws InterruptedException {
        return retried(() -> header(0).getRevision());
    }

    @Override
    public boolean isCompacted(long revision) throws InterruptedException {
        return retried(() -> unlessCompacted(() -> header(revision)).isEmpty());
    }

    @Override
    public Optional<Long> keyCount(long revision) throws InterruptedException {
        RangeRequest.Builder count = keyAt(ZERO, revision).setRangeEnd(ZERO).setCountOnly(true);
        return retried(() -> unlessCompacted(() -> read(count).getCount()));
    }

    @Override
    public long databaseBytes() throws InterruptedException {
        return retried(
                () -> StatusResponse.parseFrom(call("Maintenance/Status")).getDbSizeInUse());
    }

    /**
     * Fetches etcd's response header (cluster ID and revision) with the cheapest request, a count of one key. Fails if
     * the cluster ID differs from the one seen before.
     */
    private ResponseHeader header(long revision) throws IOException {
        ResponseHeader header = read(keyAt(ZERO, revision).setCountOnly(true)).getHeader();
        long id = header.getClusterId();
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
            RangeResponse response =
                    range(page.isEmpty() ? last : page.getLast().key(), revision);
            List<KeyValue> keys = keysIn(response);
            long bytes = keys.stream().mapToLong(KeyValue::bytes).sum();
            page.addAll(keys);
            pageBytes += bytes;
            if (response.getMore()) {
                bounds.wasFull(bytes, response.getCount());
            } else if (!bounds.widen()) {
                return new Page(page, true);
            }
        }
        return new Page(page, false);
    }

    private RangeResponse range(byte[] last, long revision) throws IOException {
        try {
            return read(keyAt(ByteString.copyFrom(last).concat(ZERO), revision)
                    .setRangeEnd(ByteString.copyFrom(bounds.end(last)))
                    .setLimit(bounds.limit()));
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

    private static RangeRequest.Builder keyAt(ByteString key, long revision) {
        return RangeRequest.newBuilder().setKey(key).setRevision(revision);
    }

    private RangeResponse read(RangeRequest.Builder request) throws IOException {
        return RangeResponse.parseFrom(call("KV/Range", request.build()));
    }

    private static List<KeyValue> keysIn(RangeResponse range) {
        return range.getKvsList().stream().map(KeyValue::of).toList();
    }

    @Override
    public Optional<List<KeyValue>> replacedBy(List<Change> batch) throws InterruptedException {
        List<Callable<RangeResponse>> reads = new ArrayList<>();
        for (Change change : batch) {
            KeyValue changed = change.key();
            RangeRequest request = keyAt(ByteString.copyFrom(changed.key()), changed.modRevision() - 1)
                    .build();
            reads.add(() -> RangeResponse.parseFrom(grpc.call("etcdserverpb.KV/Range", token, request)));
        }
        return retried(() -> unlessCompacted(() -> readConcurrently(reads)));
    }

    private List<KeyValue> readConcurrently(List<Callable<RangeResponse>> reads)
            throws IOException, InterruptedException {
        loginIfNeeded();
        List<KeyValue> keys = new ArrayList<>();
        for (Future<RangeResponse> read : readers.invokeAll(reads)) {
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
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder().setKey(ZERO).setRangeEnd(ZERO).setStartRevision(fromRevision);
        Grpc.Stream responses = grpc.stream("etcdserverpb.Watch/Watch", token, request.build());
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
        WatchResponse response = WatchResponse.parseFrom(piece.fields());
        boolean isCompacted = response.getCompactRevision() != 0;
        if (response.getCanceled() || isCompacted) {
            throw new IOException(
                    "etcd has canceled the watch: " + (isCompacted ? "compacted" : response.getCancelReason()));
        }
        List<Change> changes = new ArrayList<>();
        for (Event event : response.getEventsList()) {
            changes.add(new Change(event.getType() == Event.EventType.DELETE, KeyValue.of(event.getKv())));
        }
        return new Changes(changes, piece.endsMessage());
    }

    @Override
    public List<Long> leases() throws InterruptedException {
        LeaseLeasesResponse response = retried(() -> LeaseLeasesResponse.parseFrom(call("Lease/LeaseLeases")));
        return response.getLeasesList().stream().map(LeaseStatus::getID).toList();
    }

    @Override
    public OptionalLong grantedTtlS(long lease) throws InterruptedException {
        MessageLite request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        long ttlS = retried(() -> LeaseTimeToLiveResponse.parseFrom(call("Lease/LeaseTimeToLive", request)))
                .getGrantedTTL();
        return ttlS > 0 ? OptionalLong.of(ttlS) : OptionalLong.empty();
    }

    @Override
    public Accounts accounts() throws InterruptedException {
        return retried(() -> {
            Map<String, List<String>> users = new LinkedHashMap<>();
            byte[] userList = call("Auth/UserList");
            for (String name : AuthUserListResponse.parseFrom(userList).getUsersList()) {
                byte[] user = call(
                        "Auth/UserGet",
                        AuthUserGetRequest.newBuilder().setName(name).build());
                users.put(name, AuthUserGetResponse.parseFrom(user).getRolesList());
            }
            Map<String, List<Permission>> roles = new LinkedHashMap<>();
            byte[] roleList = call("Auth/RoleList");
            for (String name : AuthRoleListResponse.parseFrom(roleList).getRolesList()) {
                byte[] role = call(
                        "Auth/RoleGet",
                        AuthRoleGetRequest.newBuilder().setRole(name).build());
                roles.put(name, AuthRoleGetResponse.parseFrom(role).getPermList());
            }
            return new Accounts(users.containsKey(Accounts.ROOT) && isAuthEnabled(), users, roles);
        });
    }

    private boolean isAuthEnabled() throws IOException {
        try {
            return AuthStatusResponse.parseFrom(call("Auth/AuthStatus")).getEnabled();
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
        MessageLite request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        try {
            byte[] response = grpc.call("etcdserverpb.Auth/Authenticate", "", request);
            return Optional.of(AuthenticateResponse.parseFrom(response).getToken());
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

    /** Calls a method whose request has no fields. */
    private byte[] call(String method) throws IOException {
        return call(method, Empty.getDefaultInstance());
    }

    private byte[] call(String method, MessageLite request) throws IOException {
        loginIfNeeded();
        byte[] response = grpc.call("etcdserverpb." + method, token, request);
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
                : !(failed instanceof Grpc.TooLargeException || failed instanceof InvalidProtocolBufferException);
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
