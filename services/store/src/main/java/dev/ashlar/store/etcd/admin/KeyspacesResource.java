package dev.ashlar.store.etcd.admin;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.smallrye.common.annotation.NonBlocking;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

import dev.ashlar.access.audit.LogLine;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.Permission;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.etcd.proto.KeyspaceCommand;
import dev.ashlar.etcd.proto.KeyspaceCreation;
import dev.ashlar.etcd.proto.KeyspaceDeletion;
import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Resources;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.config.HistoryRetention;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.adapter.LeaderCalls;
import dev.ashlar.store.etcd.adapter.Problems;
import dev.ashlar.store.etcd.local.DeclaredRetention;
import dev.ashlar.store.etcd.local.RequestedLimits;

/** {@code /v1/keyspaces}: lists the keyspaces, creates, compacts and deletes them, and sets their limits. Every request may be sent twice. */
@Path("/v1/keyspaces")
@NonBlocking
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "cluster")
@APIResponse(responseCode = "409", ref = "conflict")
@APIResponse(responseCode = "503", ref = "unavailable")
public class KeyspacesResource {
    private static final int REQUESTS_PER_S_MAX = 9_999_999;

    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record KeyspaceList(
            @Schema(required = true) List<Keyspace> keyspaces,

            @Schema(description = "Declarations of keyspaces that cannot be read")
            List<String> problems,

            @Schema(description = "Present while a restore or a migration has closed /v1/kv")
            Boolean keysClosed) {}

    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @Schema(requiredProperties = {"name", "revision", "bytes", "quota_bytes", "requests_per_s", "full"})
    public record Keyspace(
            String name,
            long revision,

            @Schema(description = "Size of all stored changes")
            long bytes,

            @Schema(description = "0 for none") long quotaBytes,

            @Schema(description = "Limit at each store; 0 for none")
            int requestsPerS,

            @Schema(description = "Whether 95 % of the quota are used")
            boolean full,

            @Schema(description = "Either ready or migrating or restoring")
            String state,

            @Schema(description = "History that automatic compaction keeps; 0 for all")
            String retention,

            @Schema(description = "Apply time on the leader in the last minute")
            Long applyMs,

            @Schema(description = "Share of the apply time of all keyspaces in the last minute")
            Long applyPercent,

            @Schema(description = "Identifies the keyspace and is never used again")
            int number,

            @Schema(description = "Whether a compaction is still freeing space")
            boolean cleaning,

            @Schema(description = "Whether a declaration sets the limits, and undoes other changes of them")
            boolean declared,

            @Schema(description = "The prefixes that the token may read; the empty one is for all keys")
            List<String> prefixes) {}

    @RegisterForReflection
    @Schema(requiredProperties = {"name", "quota_bytes", "requests_per_s"})
    public record KeyspaceLimits(String name, long quotaBytes, int requestsPerS, int number) {}

    @RegisterForReflection
    public record Compaction(@Schema(required = true) long revision) {}

    private final LeaderCalls leader;
    private final EtcdBackends backends;
    private final AccessRoute access;
    private final KeyspaceAudit audit;
    private final DeclaredKeyspaces declared;
    private final DeclaredRetention retention;
    private final StoreStart start;

    @Inject
    KeyspacesResource(
            LeaderCalls leader,
            EtcdBackends backends,
            AccessRoute access,
            KeyspaceAudit audit,
            DeclaredKeyspaces declared,
            DeclaredRetention retention,
            StoreStart start) {
        this.start = start;
        this.leader = leader;
        this.backends = backends;
        this.access = access;
        this.audit = audit;
        this.declared = declared;
        this.retention = retention;
    }

    static void register(@Observes Router router, Resources resources) {
        resources.allow(router, HttpCall.LIST_KEYSPACES);
        resources.allow(router, HttpCall.CHANGE_KEYSPACE);
        resources.allow(router, HttpCall.COMPACT_KEYSPACE);
    }

    @GET
    @Operation(operationId = "keyspaces", summary = "The keyspaces that the token is for")
    @APIResponse(responseCode = "200", description = "In the order of their names")
    public CompletionStage<KeyspaceList> list(@Context HttpServerRequest request) {
        QueryString.parse(request.query(), Set.of());
        return response(leader.report()).thenApply(report -> permitted(request, report));
    }

    private KeyspaceList permitted(HttpServerRequest request, KeyspaceReport report) {
        long allApplyNanos = report.getKeyspacesList().stream()
                .mapToLong(KeyspaceState::getApplyNanos)
                .sum();
        return new KeyspaceList(
                report.getKeyspacesList().stream()
                        .filter(keyspace -> access.permits(request, new Permission.Keyspace(keyspace.getName())))
                        .map(state -> keyspace(state, allApplyNanos, access.readable(request, state.getName())))
                        .toList(),
                Stream.concat(declared.problems().entrySet().stream(), retention.problems().entrySet().stream())
                        .filter(problem -> access.permits(request, new Permission.Keyspace(problem.getKey())))
                        .map(Map.Entry::getValue)
                        .toList(),
                report.getKeysClosed() ? true : null);
    }

    private Keyspace keyspace(KeyspaceState state, long allApplyNanos, List<String> prefixes) {
        return new Keyspace(
                state.getName(),
                state.getRevision(),
                state.getBytes(),
                state.getQuotaBytes(),
                state.getRequestsPerS(),
                FullKeyspaces.isFull(state.getBytes(), state.getQuotaBytes()),
                state.getState(),
                state.getRetention(),
                TimeUnit.NANOSECONDS.toMillis(state.getApplyNanos()),
                Math.round(100.0 * state.getApplyNanos() / Math.max(1, allApplyNanos)),
                state.getNumber(),
                state.getCleaning(),
                declared.declares(state.getName()),
                prefixes);
    }

    @PUT
    @Path("/{name}")
    @Operation(operationId = "putKeyspace", summary = "Create a keyspace, or change the limits that are given")
    @Parameter(
            name = "quota_bytes",
            in = ParameterIn.QUERY,
            description = "Limit for the size of all stored changes; 0 for none. A new keyspace has 128 MiB",
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "0"))
    @Parameter(
            name = "requests_per_s",
            in = ParameterIn.QUERY,
            description = "Limit for the requests per second at each store; 0 for the default, as in a new keyspace",
            schema =
                    @Schema(
                            type = SchemaType.INTEGER,
                            format = "int32",
                            minimum = "0",
                            maximum = "" + REQUESTS_PER_S_MAX))
    @Parameter(
            name = "retention",
            in = ParameterIn.QUERY,
            description =
                    "History to keep, such as 30m or 10000rev; 0 for all; none for the stores' setting. A new keyspace has 1h",
            schema = @Schema(type = SchemaType.STRING, pattern = "^(0|none|[1-9][0-9]{0,8}(s|m|h|d|rev))$"))
    @APIResponse(responseCode = "200", description = "The keyspace exists with these limits")
    @APIResponse(responseCode = "504", ref = "unknown")
    public CompletionStage<KeyspaceLimits> put(
            @Parameter(ref = "keyspace") @PathParam("name") String name, @Context HttpServerRequest request) {
        QueryString query = QueryString.parse(request.query(), Set.of("quota_bytes", "requests_per_s", "retention"));
        long quotaBytes = query.number("quota_bytes", 0, Long.MAX_VALUE, RequestedLimits.UNNAMED);
        int requestsPerS = query.number("requests_per_s", 0, REQUESTS_PER_S_MAX, RequestedLimits.UNNAMED);
        backends.checkName(name);
        KeyspaceCreation creation = KeyspaceCreation.newBuilder()
                .setName(name)
                .setQuotaBytes(quotaBytes)
                .setRequestsPerS(requestsPerS)
                .setRetention(query.get("retention").map(this::checkedRetention).orElse(""))
                .build();
        Future<KeyspaceEntry> applied = leader.setLimits(creation);
        return response(audit.event("keyspace_set", audit.actor(request), KeyspaceAudit.words(creation), applied)
                .map(entry ->
                        new KeyspaceLimits(name, entry.getQuotaBytes(), entry.getRequestsPerS(), entry.getNumber())));
    }

    private String checkedRetention(String text) {
        if (text.equals(RequestedLimits.NO_RETENTION)) {
            return text;
        }
        if (HistoryRetention.of(text).isEmpty()) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "parameter 'retention' must be " + HistoryRetention.FORMS + ". Nothing was changed");
        }
        start.requireFormat(DataDirectory.FORMAT_5, "a stored retention");
        return text;
    }

    @DELETE
    @Path("/{name}")
    @Operation(operationId = "deleteKeyspace", summary = "Delete a keyspace with all its keys")
    @APIResponse(responseCode = "204", description = "Deleted")
    @APIResponse(responseCode = "404", ref = "notFound")
    @APIResponse(responseCode = "504", ref = "unknown")
    public CompletionStage<Void> delete(
            @Parameter(ref = "keyspace") @PathParam("name") String name, @Context HttpServerRequest request) {
        QueryString.parse(request.query(), Set.of());
        Future<ByteString> applied = leader.apply(KeyspaceCommand.newBuilder()
                .setDeletion(KeyspaceDeletion.newBuilder().setName(name))
                .build());
        return response(audit.event(
                        "keyspace_deleted", audit.actor(request), "delete keyspace " + LogLine.escape(name), applied)
                .mapEmpty());
    }

    @POST
    @Path("/{name}/compact")
    @Operation(operationId = "compactKeyspace", summary = "Discard the replaced and deleted values of a keyspace")
    @APIResponse(
            responseCode = "200",
            description = "Compacted up to this revision; the space is freed in the background")
    @APIResponse(responseCode = "404", ref = "notFound")
    @APIResponse(responseCode = "504", ref = "unknown")
    public CompletionStage<Compaction> compact(
            @Parameter(ref = "keyspace") @PathParam("name") String name, @Context HttpServerRequest request) {
        QueryString.parse(request.query(), Set.of());
        return response(backends.number(name).compose(leader::compact).map(Compaction::new));
    }

    private static <T> CompletionStage<T> response(Future<T> result) {
        return result.recover(failed -> Future.failedFuture(Problems.of(failed)))
                .toCompletionStage();
    }
}
