package dev.ashlar.etcd.call;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.AlarmRequest;
import dev.ashlar.etcd.proto.AlarmResponse;
import dev.ashlar.etcd.proto.AuthDisableRequest;
import dev.ashlar.etcd.proto.AuthDisableResponse;
import dev.ashlar.etcd.proto.AuthEnableRequest;
import dev.ashlar.etcd.proto.AuthEnableResponse;
import dev.ashlar.etcd.proto.AuthRoleAddRequest;
import dev.ashlar.etcd.proto.AuthRoleAddResponse;
import dev.ashlar.etcd.proto.AuthRoleDeleteRequest;
import dev.ashlar.etcd.proto.AuthRoleDeleteResponse;
import dev.ashlar.etcd.proto.AuthRoleGetRequest;
import dev.ashlar.etcd.proto.AuthRoleGetResponse;
import dev.ashlar.etcd.proto.AuthRoleGrantPermissionRequest;
import dev.ashlar.etcd.proto.AuthRoleGrantPermissionResponse;
import dev.ashlar.etcd.proto.AuthRoleListRequest;
import dev.ashlar.etcd.proto.AuthRoleListResponse;
import dev.ashlar.etcd.proto.AuthRoleRevokePermissionRequest;
import dev.ashlar.etcd.proto.AuthRoleRevokePermissionResponse;
import dev.ashlar.etcd.proto.AuthStatusRequest;
import dev.ashlar.etcd.proto.AuthStatusResponse;
import dev.ashlar.etcd.proto.AuthUserAddRequest;
import dev.ashlar.etcd.proto.AuthUserAddResponse;
import dev.ashlar.etcd.proto.AuthUserChangePasswordRequest;
import dev.ashlar.etcd.proto.AuthUserChangePasswordResponse;
import dev.ashlar.etcd.proto.AuthUserDeleteRequest;
import dev.ashlar.etcd.proto.AuthUserDeleteResponse;
import dev.ashlar.etcd.proto.AuthUserGetRequest;
import dev.ashlar.etcd.proto.AuthUserGetResponse;
import dev.ashlar.etcd.proto.AuthUserGrantRoleRequest;
import dev.ashlar.etcd.proto.AuthUserGrantRoleResponse;
import dev.ashlar.etcd.proto.AuthUserListRequest;
import dev.ashlar.etcd.proto.AuthUserListResponse;
import dev.ashlar.etcd.proto.AuthUserRevokeRoleRequest;
import dev.ashlar.etcd.proto.AuthUserRevokeRoleResponse;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.AuthenticateResponse;
import dev.ashlar.etcd.proto.CampaignRequest;
import dev.ashlar.etcd.proto.CampaignResponse;
import dev.ashlar.etcd.proto.CompactionRequest;
import dev.ashlar.etcd.proto.CompactionResponse;
import dev.ashlar.etcd.proto.DefragmentRequest;
import dev.ashlar.etcd.proto.DefragmentResponse;
import dev.ashlar.etcd.proto.DeleteRangeRequest;
import dev.ashlar.etcd.proto.DeleteRangeResponse;
import dev.ashlar.etcd.proto.HashKVRequest;
import dev.ashlar.etcd.proto.HashKVResponse;
import dev.ashlar.etcd.proto.HashRequest;
import dev.ashlar.etcd.proto.HashResponse;
import dev.ashlar.etcd.proto.HealthCheckRequest;
import dev.ashlar.etcd.proto.HealthCheckResponse;
import dev.ashlar.etcd.proto.HealthListResponse;
import dev.ashlar.etcd.proto.LeaderRequest;
import dev.ashlar.etcd.proto.LeaderResponse;
import dev.ashlar.etcd.proto.LeaseGrantRequest;
import dev.ashlar.etcd.proto.LeaseGrantResponse;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.etcd.proto.LeaseKeepAliveResponse;
import dev.ashlar.etcd.proto.LeaseLeasesRequest;
import dev.ashlar.etcd.proto.LeaseLeasesResponse;
import dev.ashlar.etcd.proto.LeaseRevokeRequest;
import dev.ashlar.etcd.proto.LeaseRevokeResponse;
import dev.ashlar.etcd.proto.LeaseTimeToLiveRequest;
import dev.ashlar.etcd.proto.LeaseTimeToLiveResponse;
import dev.ashlar.etcd.proto.LockRequest;
import dev.ashlar.etcd.proto.LockResponse;
import dev.ashlar.etcd.proto.MemberListRequest;
import dev.ashlar.etcd.proto.MemberListResponse;
import dev.ashlar.etcd.proto.ProclaimRequest;
import dev.ashlar.etcd.proto.ProclaimResponse;
import dev.ashlar.etcd.proto.PutRequest;
import dev.ashlar.etcd.proto.PutResponse;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.RangeResponse;
import dev.ashlar.etcd.proto.RangeStreamResponse;
import dev.ashlar.etcd.proto.ResignRequest;
import dev.ashlar.etcd.proto.ResignResponse;
import dev.ashlar.etcd.proto.SnapshotRequest;
import dev.ashlar.etcd.proto.SnapshotResponse;
import dev.ashlar.etcd.proto.StatusRequest;
import dev.ashlar.etcd.proto.StatusResponse;
import dev.ashlar.etcd.proto.TxnRequest;
import dev.ashlar.etcd.proto.TxnResponse;
import dev.ashlar.etcd.proto.UnlockRequest;
import dev.ashlar.etcd.proto.UnlockResponse;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;

/** Calls of etcd's API: their names in gRPC, their paths in the JSON gateway, and who answers them. */
public enum Method {
    RANGE(By.LEADER, "KV/Range", RangeRequest.getDefaultInstance(), RangeResponse.getDefaultInstance(), "kv/range"),
    PUT(By.LEADER, "KV/Put", PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance(), "kv/put"),
    DELETE_RANGE(
            By.LEADER,
            "KV/DeleteRange",
            DeleteRangeRequest.getDefaultInstance(),
            DeleteRangeResponse.getDefaultInstance(),
            "kv/deleterange"),
    TXN(By.LEADER, "KV/Txn", TxnRequest.getDefaultInstance(), TxnResponse.getDefaultInstance(), "kv/txn"),
    COMPACT(
            By.LEADER,
            "KV/Compact",
            CompactionRequest.getDefaultInstance(),
            CompactionResponse.getDefaultInstance(),
            "kv/compaction"),
    LEASE_GRANT(
            By.LEADER,
            "Lease/LeaseGrant",
            LeaseGrantRequest.getDefaultInstance(),
            LeaseGrantResponse.getDefaultInstance(),
            "lease/grant"),
    LEASE_REVOKE(
            By.LEADER,
            "Lease/LeaseRevoke",
            LeaseRevokeRequest.getDefaultInstance(),
            LeaseRevokeResponse.getDefaultInstance(),
            "lease/revoke",
            "kv/lease/revoke"),
    LEASE_TIME_TO_LIVE(
            By.LEADER,
            "Lease/LeaseTimeToLive",
            LeaseTimeToLiveRequest.getDefaultInstance(),
            LeaseTimeToLiveResponse.getDefaultInstance(),
            "lease/timetolive",
            "kv/lease/timetolive"),
    LEASE_LEASES(
            By.LEADER,
            "Lease/LeaseLeases",
            LeaseLeasesRequest.getDefaultInstance(),
            LeaseLeasesResponse.getDefaultInstance(),
            "lease/leases",
            "kv/lease/leases"),
    /** The health check of gRPC, which is no call of the JSON gateway. */
    HEALTH(
            By.ANY_STORE,
            "grpc.health.v1.Health/Check",
            HealthCheckRequest.getDefaultInstance(),
            HealthCheckResponse.getDefaultInstance()),
    /** Its request is empty, and so a valid request of {@link #HEALTH}. */
    HEALTH_LIST(
            By.ANY_STORE,
            "grpc.health.v1.Health/List",
            HealthCheckRequest.getDefaultInstance(),
            HealthListResponse.getDefaultInstance()),
    HEALTH_WATCH(
            By.STREAM,
            "grpc.health.v1.Health/Watch",
            HealthCheckRequest.getDefaultInstance(),
            HealthCheckResponse.getDefaultInstance()),
    HASH(
            By.LEADER,
            "Maintenance/Hash",
            HashRequest.getDefaultInstance(),
            HashResponse.getDefaultInstance(),
            "maintenance/hash"),
    HASH_KV(
            By.LEADER,
            "Maintenance/HashKV",
            HashKVRequest.getDefaultInstance(),
            HashKVResponse.getDefaultInstance(),
            "maintenance/hashkv"),
    STATUS(
            By.ANY_STORE,
            "Maintenance/Status",
            StatusRequest.getDefaultInstance(),
            StatusResponse.getDefaultInstance(),
            "maintenance/status"),
    ALARM(
            By.ANY_STORE,
            "Maintenance/Alarm",
            AlarmRequest.getDefaultInstance(),
            AlarmResponse.getDefaultInstance(),
            "maintenance/alarm"),
    DEFRAGMENT(
            By.ANY_STORE,
            "Maintenance/Defragment",
            DefragmentRequest.getDefaultInstance(),
            DefragmentResponse.getDefaultInstance(),
            "maintenance/defragment"),
    MEMBER_LIST(
            By.ANY_STORE,
            "Cluster/MemberList",
            MemberListRequest.getDefaultInstance(),
            MemberListResponse.getDefaultInstance(),
            "cluster/member/list"),
    AUTH_STATUS(
            By.LEADER,
            "Auth/AuthStatus",
            AuthStatusRequest.getDefaultInstance(),
            AuthStatusResponse.getDefaultInstance(),
            "auth/status"),
    AUTHENTICATE(
            By.LEADER,
            "Auth/Authenticate",
            AuthenticateRequest.getDefaultInstance(),
            AuthenticateResponse.getDefaultInstance(),
            "auth/authenticate"),
    AUTH_ENABLE(
            By.LEADER,
            "Auth/AuthEnable",
            AuthEnableRequest.getDefaultInstance(),
            AuthEnableResponse.getDefaultInstance(),
            "auth/enable"),
    AUTH_DISABLE(
            By.LEADER,
            "Auth/AuthDisable",
            AuthDisableRequest.getDefaultInstance(),
            AuthDisableResponse.getDefaultInstance(),
            "auth/disable"),
    USER_ADD(
            By.LEADER,
            "Auth/UserAdd",
            AuthUserAddRequest.getDefaultInstance(),
            AuthUserAddResponse.getDefaultInstance(),
            "auth/user/add"),
    USER_GET(
            By.LEADER,
            "Auth/UserGet",
            AuthUserGetRequest.getDefaultInstance(),
            AuthUserGetResponse.getDefaultInstance(),
            "auth/user/get"),
    USER_LIST(
            By.LEADER,
            "Auth/UserList",
            AuthUserListRequest.getDefaultInstance(),
            AuthUserListResponse.getDefaultInstance(),
            "auth/user/list"),
    USER_DELETE(
            By.LEADER,
            "Auth/UserDelete",
            AuthUserDeleteRequest.getDefaultInstance(),
            AuthUserDeleteResponse.getDefaultInstance(),
            "auth/user/delete"),
    USER_CHANGE_PASSWORD(
            By.LEADER,
            "Auth/UserChangePassword",
            AuthUserChangePasswordRequest.getDefaultInstance(),
            AuthUserChangePasswordResponse.getDefaultInstance(),
            "auth/user/changepw"),
    USER_GRANT_ROLE(
            By.LEADER,
            "Auth/UserGrantRole",
            AuthUserGrantRoleRequest.getDefaultInstance(),
            AuthUserGrantRoleResponse.getDefaultInstance(),
            "auth/user/grant"),
    USER_REVOKE_ROLE(
            By.LEADER,
            "Auth/UserRevokeRole",
            AuthUserRevokeRoleRequest.getDefaultInstance(),
            AuthUserRevokeRoleResponse.getDefaultInstance(),
            "auth/user/revoke"),
    ROLE_ADD(
            By.LEADER,
            "Auth/RoleAdd",
            AuthRoleAddRequest.getDefaultInstance(),
            AuthRoleAddResponse.getDefaultInstance(),
            "auth/role/add"),
    ROLE_GET(
            By.LEADER,
            "Auth/RoleGet",
            AuthRoleGetRequest.getDefaultInstance(),
            AuthRoleGetResponse.getDefaultInstance(),
            "auth/role/get"),
    ROLE_LIST(
            By.LEADER,
            "Auth/RoleList",
            AuthRoleListRequest.getDefaultInstance(),
            AuthRoleListResponse.getDefaultInstance(),
            "auth/role/list"),
    ROLE_DELETE(
            By.LEADER,
            "Auth/RoleDelete",
            AuthRoleDeleteRequest.getDefaultInstance(),
            AuthRoleDeleteResponse.getDefaultInstance(),
            "auth/role/delete"),
    ROLE_GRANT_PERMISSION(
            By.LEADER,
            "Auth/RoleGrantPermission",
            AuthRoleGrantPermissionRequest.getDefaultInstance(),
            AuthRoleGrantPermissionResponse.getDefaultInstance(),
            "auth/role/grant"),
    ROLE_REVOKE_PERMISSION(
            By.LEADER,
            "Auth/RoleRevokePermission",
            AuthRoleRevokePermissionRequest.getDefaultInstance(),
            AuthRoleRevokePermissionResponse.getDefaultInstance(),
            "auth/role/revoke"),
    LOCK(
            By.WAITING,
            "v3lockpb.Lock/Lock",
            LockRequest.getDefaultInstance(),
            LockResponse.getDefaultInstance(),
            "lock/lock"),
    UNLOCK(
            By.WAITING,
            "v3lockpb.Lock/Unlock",
            UnlockRequest.getDefaultInstance(),
            UnlockResponse.getDefaultInstance(),
            "lock/unlock"),
    CAMPAIGN(
            By.WAITING,
            "v3electionpb.Election/Campaign",
            CampaignRequest.getDefaultInstance(),
            CampaignResponse.getDefaultInstance(),
            "election/campaign"),
    PROCLAIM(
            By.WAITING,
            "v3electionpb.Election/Proclaim",
            ProclaimRequest.getDefaultInstance(),
            ProclaimResponse.getDefaultInstance(),
            "election/proclaim"),
    LEADER(
            By.WAITING,
            "v3electionpb.Election/Leader",
            LeaderRequest.getDefaultInstance(),
            LeaderResponse.getDefaultInstance(),
            "election/leader"),
    RESIGN(
            By.WAITING,
            "v3electionpb.Election/Resign",
            ResignRequest.getDefaultInstance(),
            ResignResponse.getDefaultInstance(),
            "election/resign"),
    LEASE_KEEP_ALIVE(
            By.STREAM,
            "Lease/LeaseKeepAlive",
            LeaseKeepAliveRequest.getDefaultInstance(),
            LeaseKeepAliveResponse.getDefaultInstance(),
            "lease/keepalive"),
    OBSERVE(
            By.STREAM,
            "v3electionpb.Election/Observe",
            LeaderRequest.getDefaultInstance(),
            LeaderResponse.getDefaultInstance(),
            "election/observe"),
    /** A range in parts, which is no call of the JSON gateway. */
    RANGE_STREAM(
            By.STREAM, "KV/RangeStream", RangeRequest.getDefaultInstance(), RangeStreamResponse.getDefaultInstance()),
    SNAPSHOT(
            By.STREAM,
            "Maintenance/Snapshot",
            SnapshotRequest.getDefaultInstance(),
            SnapshotResponse.getDefaultInstance(),
            "maintenance/snapshot"),
    WATCH(By.STREAM, "Watch/Watch", WatchRequest.getDefaultInstance(), WatchResponse.getDefaultInstance(), "watch");

    /** Who answers a call. */
    public enum By {
        /** The store that leads the keys, whichever store was asked. */
        LEADER,
        /** The store that was asked. */
        ANY_STORE,
        /** The store that was asked, by other calls, and perhaps after a long wait. */
        WAITING,
        /** The store that was asked, in a stream of answers. */
        STREAM
    }

    private static final String DEFAULT_PACKAGE = "etcdserverpb.";
    private static final Map<String, Method> BY_NAME = Arrays.stream(values())
            .collect(Collectors.toUnmodifiableMap(method -> "/" + method.name, method -> method));
    private static final Map<String, Method> BY_PATH = Arrays.stream(values())
            .flatMap(method -> method.paths.stream().map(path -> Map.entry(path, method)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private final By by;
    private final String name;
    private final Message request;
    private final Message answer;
    private final List<String> paths;

    Method(By by, String name, Message request, Message answer, String... paths) {
        this.by = by;
        this.name = name.contains(".") ? name : DEFAULT_PACKAGE + name;
        this.request = request;
        this.answer = answer;
        this.paths = Arrays.stream(paths)
                .flatMap(path -> Stream.of("/v3/" + path, "/v3beta/" + path))
                .toList();
    }

    /** The call of a path in gRPC, such as {@code /etcdserverpb.KV/Put}. */
    public static Optional<Method> atGrpc(String path) {
        return Optional.ofNullable(BY_NAME.get(path));
    }

    /** The call of a path in the JSON gateway. */
    public static Optional<Method> at(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }

    /** The name in gRPC, such as {@code etcdserverpb.KV/Put}. */
    public String grpcName() {
        return name;
    }

    public By by() {
        return by;
    }

    /** Whether a client may send any number of requests, instead of one. */
    public boolean takesMany() {
        return this == WATCH || this == LEASE_KEEP_ALIVE;
    }

    /** An empty request of this call. */
    public Message request() {
        return request;
    }

    /** An empty answer to this call. */
    public Message answer() {
        return answer;
    }

    /** Reads a request. */
    public Message parse(byte[] bytes) throws InvalidProtocolBufferException {
        return request.getParserForType().parseFrom(bytes);
    }
}
