package dev.ashlar.etcd.access;

import java.util.List;

import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.AuthRoleGetRequest;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.AuthUserGetRequest;
import dev.ashlar.etcd.proto.MemberListRequest;
import dev.ashlar.etcd.proto.Permission;
import dev.ashlar.etcd.proto.UserEntry;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.KeyRange;

/** What one of etcd's users may do. A range is permitted when one permission covers all of it. */
public final class UserGrants implements Grants {
    private static final String ROOT = "root";

    private final String user;
    private final List<String> roles;
    private final List<Permission> permissions;

    private UserGrants(String user, List<String> roles, List<Permission> permissions) {
        this.user = user;
        this.roles = roles;
        this.permissions = permissions;
    }

    /**
     * The grants with which a request may go on. Throws an {@link dev.ashlar.mvcc.EtcdException} when the login is not
     * valid, or does not permit it.
     *
     * @param auth users and roles of the store that answers
     * @param login token of the login; empty when there was none
     */
    public static Grants permit(AuthRow auth, Message request, String login, long nowMs) {
        // Patroni lists the members before it logs in.
        if (!auth.getEnabled() || !Rights.needsLogin(request) || request instanceof MemberListRequest) {
            return Grants.ALL;
        }
        if (login.isEmpty()) {
            throw EtcdError.USER_EMPTY.exception();
        }
        UserGrants grants =
                of(auth, UserLogins.userOf(auth, login, nowMs).orElseThrow(EtcdError.INVALID_TOKEN::exception));
        if (!grants.isOwn(request) && !Rights.permits(grants, request)) {
            throw EtcdError.PERMISSION_DENIED.exception();
        }
        return grants;
    }

    /** Users may look at themselves and at their roles. */
    private boolean isOwn(Message request) {
        return switch (request) {
            case AuthUserGetRequest one -> one.getName().equals(user);
            case AuthRoleGetRequest one -> roles.contains(one.getRole());
            default -> false;
        };
    }

    /** The grants of a user; none for a user who does not exist. */
    public static UserGrants of(AuthRow auth, String user) {
        List<String> roles = auth.getUsersList().stream()
                .filter(entry -> entry.getName().equals(user))
                .findFirst()
                .map(UserEntry::getRolesList)
                .map(List::copyOf)
                .orElse(List.of());
        return new UserGrants(
                user,
                roles,
                auth.getRolesList().stream()
                        .filter(role -> roles.contains(role.getName()))
                        .flatMap(role -> role.getPermissionsList().stream())
                        .toList());
    }

    @Override
    public boolean isAdmin() {
        return roles.contains(ROOT);
    }

    @Override
    public boolean mayRead(KeyRange range) {
        return may(range, Permission.Type.READ);
    }

    @Override
    public boolean mayWrite(KeyRange range) {
        return may(range, Permission.Type.WRITE);
    }

    private boolean may(KeyRange range, Permission.Type wanted) {
        return permissions.stream()
                .filter(permission ->
                        permission.getPermType() == wanted || permission.getPermType() == Permission.Type.READWRITE)
                .anyMatch(permission -> new KeyRange(permission.getKey(), permission.getRangeEnd()).covers(range));
    }
}
