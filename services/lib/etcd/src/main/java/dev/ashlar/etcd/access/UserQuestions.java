package dev.ashlar.etcd.access;

import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.AuthRoleGetRequest;
import dev.ashlar.etcd.proto.AuthRoleGetResponse;
import dev.ashlar.etcd.proto.AuthRoleListRequest;
import dev.ashlar.etcd.proto.AuthRoleListResponse;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.AuthStatusRequest;
import dev.ashlar.etcd.proto.AuthStatusResponse;
import dev.ashlar.etcd.proto.AuthUserGetRequest;
import dev.ashlar.etcd.proto.AuthUserGetResponse;
import dev.ashlar.etcd.proto.AuthUserListRequest;
import dev.ashlar.etcd.proto.AuthUserListResponse;
import dev.ashlar.etcd.proto.AuthenticateRequest;
import dev.ashlar.etcd.proto.AuthenticateResponse;
import dev.ashlar.etcd.proto.RoleEntry;
import dev.ashlar.etcd.proto.UserEntry;
import dev.ashlar.mvcc.EtcdError;

/** Answers to questions about users and roles, and to logins. */
public final class UserQuestions {
    private UserQuestions() {}

    /** The answer without its header. A login takes some milliseconds. */
    public static Message answer(AuthRow auth, Message request, long nowMs) {
        return switch (request) {
            case AuthStatusRequest status ->
                AuthStatusResponse.newBuilder()
                        .setEnabled(auth.getEnabled())
                        .setAuthRevision(auth.getRevision())
                        .build();
            case AuthenticateRequest login -> {
                if (!auth.getEnabled()) {
                    throw EtcdError.AUTH_NOT_ENABLED.exception();
                }
                yield AuthenticateResponse.newBuilder()
                        .setToken(UserLogins.login(auth, login.getName(), login.getPassword(), nowMs))
                        .build();
            }
            case AuthUserListRequest users ->
                AuthUserListResponse.newBuilder()
                        .addAllUsers(auth.getUsersList().stream()
                                .map(UserEntry::getName)
                                .toList())
                        .build();
            case AuthRoleListRequest roles ->
                AuthRoleListResponse.newBuilder()
                        .addAllRoles(auth.getRolesList().stream()
                                .map(RoleEntry::getName)
                                .toList())
                        .build();
            case AuthUserGetRequest one ->
                auth.getUsersList().stream()
                        .filter(user -> user.getName().equals(one.getName()))
                        .findFirst()
                        .map(user -> AuthUserGetResponse.newBuilder()
                                .addAllRoles(user.getRolesList())
                                .build())
                        .orElseThrow(EtcdError.USER_NOT_FOUND::exception);
            case AuthRoleGetRequest one ->
                auth.getRolesList().stream()
                        .filter(role -> role.getName().equals(one.getRole()))
                        .findFirst()
                        .map(role -> AuthRoleGetResponse.newBuilder()
                                .addAllPerm(role.getPermissionsList())
                                .build())
                        .orElseThrow(EtcdError.ROLE_NOT_FOUND::exception);
            default -> throw EtcdError.NOT_SERVED.exception();
        };
    }
}
