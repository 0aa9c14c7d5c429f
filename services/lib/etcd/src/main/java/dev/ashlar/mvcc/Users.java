package dev.ashlar.mvcc;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.ashlar.etcd.proto.AuthChange;
import dev.ashlar.etcd.proto.AuthDisableResponse;
import dev.ashlar.etcd.proto.AuthEnableResponse;
import dev.ashlar.etcd.proto.AuthRoleAddResponse;
import dev.ashlar.etcd.proto.AuthRoleDeleteResponse;
import dev.ashlar.etcd.proto.AuthRoleGrantPermissionRequest;
import dev.ashlar.etcd.proto.AuthRoleGrantPermissionResponse;
import dev.ashlar.etcd.proto.AuthRoleRevokePermissionRequest;
import dev.ashlar.etcd.proto.AuthRoleRevokePermissionResponse;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.AuthUserAddRequest;
import dev.ashlar.etcd.proto.AuthUserAddResponse;
import dev.ashlar.etcd.proto.AuthUserChangePasswordResponse;
import dev.ashlar.etcd.proto.AuthUserDeleteResponse;
import dev.ashlar.etcd.proto.AuthUserGrantRoleResponse;
import dev.ashlar.etcd.proto.AuthUserRevokeRoleResponse;
import dev.ashlar.etcd.proto.Permission;
import dev.ashlar.etcd.proto.RoleEntry;
import dev.ashlar.etcd.proto.UserEntry;

/**
 * Users and roles of a keyspace, and the changes of them. The user {@value #ROOT} with the role of the same name may do
 * everything, and must exist before authentication is enabled.
 */
final class Users {
    static final String ROOT = "root";

    private static final int BYTES_MAX = 1 << 20;

    private final AuthRow.Builder auth;

    private Users(AuthRow before) {
        this.auth = before.toBuilder().setRevision(before.getRevision() + 1);
    }

    /** Result of a change. */
    record Changed(AuthRow auth, Message answer) {}

    /** Applies a change, or refuses it with an {@link EtcdException}. */
    static Changed apply(AuthRow before, AuthChange change) {
        Users users = new Users(before);
        Message answer = users.answer(change);
        AuthRow after = users.auth.build();
        if (after.getSerializedSize() > before.getSerializedSize()) {
            checkSize(after);
        }
        return new Changed(after, answer);
    }

    /** Refuses users and roles that are too large. */
    static void checkSize(AuthRow auth) {
        if (auth.getSerializedSize() > BYTES_MAX) {
            throw EtcdError.TOO_MANY_USERS.exception();
        }
    }

    /** Whether a change can make users and roles larger. */
    static boolean grows(AuthChange change) {
        return change.hasUserAdd()
                || change.hasRoleAdd()
                || change.hasUserGrantRole()
                || change.hasRoleGrantPermission();
    }

    private Message answer(AuthChange change) {
        return switch (change.getRequestCase()) {
            case ENABLE -> enable(change.getTokenKey());
            case DISABLE -> {
                auth.setEnabled(false);
                yield AuthDisableResponse.getDefaultInstance();
            }
            case USER_ADD -> add(change.getUserAdd());
            case USER_DELETE -> {
                String name = change.getUserDelete().getName();
                keepRoot(name);
                auth.removeUsers(user(name));
                yield AuthUserDeleteResponse.getDefaultInstance();
            }
            case USER_CHANGE_PASSWORD -> {
                String hashed = change.getUserChangePassword().getHashedPassword();
                // A user who was added without a password never gets one, as in etcd.
                changeUser(
                        change.getUserChangePassword().getName(),
                        user -> user.getHashedPassword().isEmpty() ? user : user.setHashedPassword(hashed));
                yield AuthUserChangePasswordResponse.getDefaultInstance();
            }
            case USER_GRANT_ROLE -> {
                grant(
                        change.getUserGrantRole().getUser(),
                        change.getUserGrantRole().getRole());
                yield AuthUserGrantRoleResponse.getDefaultInstance();
            }
            case USER_REVOKE_ROLE -> {
                revoke(
                        change.getUserRevokeRole().getName(),
                        change.getUserRevokeRole().getRole());
                yield AuthUserRevokeRoleResponse.getDefaultInstance();
            }
            case ROLE_ADD -> addRole(change.getRoleAdd().getName());
            case ROLE_DELETE -> deleteRole(change.getRoleDelete().getRole());
            case ROLE_GRANT_PERMISSION -> grant(change.getRoleGrantPermission());
            case ROLE_REVOKE_PERMISSION -> revoke(change.getRoleRevokePermission());
            case REQUEST_NOT_SET -> throw EtcdError.NOT_SERVED.exception();
        };
    }

    private Message enable(ByteString tokenKey) {
        UserEntry root = auth.getUsersList().stream()
                .filter(user -> user.getName().equals(ROOT))
                .findFirst()
                .orElseThrow(EtcdError.NO_ROOT_USER::exception);
        if (!root.getRolesList().contains(ROOT)) {
            throw EtcdError.NO_ROOT_ROLE.exception();
        }
        if (!auth.getEnabled()) {
            auth.setEnabled(true).setTokenKey(tokenKey);
        }
        return AuthEnableResponse.getDefaultInstance();
    }

    /**
     * Refuses to remove the user or the role {@value #ROOT} while authentication is enabled, so that somebody can still
     * disable it.
     */
    private void keepRoot(String name) {
        if (auth.getEnabled() && name.equals(ROOT)) {
            throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
        }
    }

    // ---- Users

    private Message add(AuthUserAddRequest request) {
        if (request.getName().isEmpty()) {
            throw EtcdError.USER_EMPTY.exception();
        }
        if (auth.getUsersList().stream().anyMatch(user -> user.getName().equals(request.getName()))) {
            throw EtcdError.USER_EXISTS.exception();
        }
        auth.addUsers(UserEntry.newBuilder().setName(request.getName()).setHashedPassword(request.getHashedPassword()));
        return AuthUserAddResponse.getDefaultInstance();
    }

    private int user(String name) {
        for (int i = 0; i < auth.getUsersCount(); i++) {
            if (auth.getUsers(i).getName().equals(name)) {
                return i;
            }
        }
        throw EtcdError.USER_NOT_FOUND.exception();
    }

    private void changeUser(String name, UnaryOperator<UserEntry.Builder> change) {
        int place = user(name);
        auth.setUsers(place, change.apply(auth.getUsers(place).toBuilder()));
    }

    private void grant(String user, String role) {
        if (!role.equals(ROOT)) {
            var unused = role(role);
        }
        changeUser(user, entry -> entry.getRolesList().contains(role) ? entry : entry.addRoles(role));
    }

    private void revoke(String user, String role) {
        if (role.equals(ROOT)) {
            keepRoot(user);
        }
        changeUser(user, entry -> {
            List<String> left = new ArrayList<>(entry.getRolesList());
            if (!left.remove(role)) {
                throw EtcdError.ROLE_NOT_GRANTED.exception();
            }
            return entry.clearRoles().addAllRoles(left);
        });
    }

    // ---- Roles

    private Message addRole(String name) {
        if (name.isEmpty()) {
            throw EtcdError.ROLE_EMPTY.exception();
        }
        if (auth.getRolesList().stream().anyMatch(role -> role.getName().equals(name))) {
            throw EtcdError.ROLE_EXISTS.exception();
        }
        auth.addRoles(RoleEntry.newBuilder().setName(name));
        return AuthRoleAddResponse.getDefaultInstance();
    }

    private int role(String name) {
        for (int i = 0; i < auth.getRolesCount(); i++) {
            if (auth.getRoles(i).getName().equals(name)) {
                return i;
            }
        }
        throw EtcdError.ROLE_NOT_FOUND.exception();
    }

    private Message deleteRole(String name) {
        keepRoot(name);
        auth.removeRoles(role(name));
        for (int i = 0; i < auth.getUsersCount(); i++) {
            List<String> left = auth.getUsers(i).getRolesList().stream()
                    .filter(role -> !role.equals(name))
                    .toList();
            auth.setUsers(i, auth.getUsers(i).toBuilder().clearRoles().addAllRoles(left));
        }
        return AuthRoleDeleteResponse.getDefaultInstance();
    }

    private Message grant(AuthRoleGrantPermissionRequest request) {
        int place = role(request.getName());
        Permission granted = request.getPerm();
        List<Permission> permissions = new ArrayList<>(without(place, granted.getKey(), granted.getRangeEnd()));
        permissions.add(granted);
        permissions.sort(Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator()));
        setPermissions(place, permissions);
        return AuthRoleGrantPermissionResponse.getDefaultInstance();
    }

    private Message revoke(AuthRoleRevokePermissionRequest request) {
        int place = role(request.getRole());
        List<Permission> left = without(place, request.getKey(), request.getRangeEnd());
        if (left.size() == auth.getRoles(place).getPermissionsCount()) {
            throw EtcdError.PERMISSION_NOT_GRANTED.exception();
        }
        setPermissions(place, left);
        return AuthRoleRevokePermissionResponse.getDefaultInstance();
    }

    private List<Permission> without(int role, ByteString key, ByteString end) {
        return auth.getRoles(role).getPermissionsList().stream()
                .filter(other ->
                        !other.getKey().equals(key) || !other.getRangeEnd().equals(end))
                .toList();
    }

    private void setPermissions(int role, List<Permission> permissions) {
        auth.setRoles(role, auth.getRoles(role).toBuilder().clearPermissions().addAllPermissions(permissions));
    }
}
