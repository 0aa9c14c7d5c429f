package dev.ashlar.cli.migrate;

import java.security.SecureRandom;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.Permission;

/**
 * The users and roles of an etcd cluster. Its API exposes neither passwords nor their hashes.
 *
 * @param isEnabled whether clients must log in
 * @param users the roles of each user
 * @param roles the permissions of each role
 */
record Accounts(boolean isEnabled, Map<String, List<String>> users, Map<String, List<Permission>> roles) {
    static final String ROOT = "root";

    /**
     * Maximum size in bytes of etcd's users and roles, which are copied to the target keyspace as one {@link #row}.
     * The migration is refused if that row is larger.
     */
    static final int BYTES_MAX = 1 << 20;

    /**
     * Placeholder hash for a migrated user whose password is unknown; it matches no password. An empty hash would
     * instead mark the user as passwordless, and a passwordless user cannot be given a password later.
     */
    private static final String NO_PASSWORD_YET = "!";

    private static final int TOKEN_KEY_BYTES = 32;

    /**
     * Whether anyone will have admin access to the keyspace after the migration: either authentication is off, or
     * {@code passwords} includes a user with the root role.
     */
    boolean hasAdministrator(Map<String, String> passwords) {
        return !isEnabled
                || passwords.keySet().stream()
                        .anyMatch(user -> users.getOrDefault(user, List.of()).contains(ROOT));
    }

    /**
     * Returns the users and roles as a keyspace stores them.
     *
     * @param hashes the hashes of the known passwords, by user
     */
    AuthRow row(Map<String, String> hashes) {
        AuthRow.Builder row = AuthRow.newBuilder();
        if (isEnabled) {
            byte[] tokenKey = new byte[TOKEN_KEY_BYTES];
            new SecureRandom().nextBytes(tokenKey);
            row.setEnabled(true).setRevision(1).setTokenKey(ByteString.copyFrom(tokenKey));
        }
        users.forEach((user, granted) -> row.addUsersBuilder()
                .setName(user)
                .setHashedPassword(hashes.getOrDefault(user, NO_PASSWORD_YET))
                .addAllRoles(granted));
        roles.forEach((role, permissions) -> row.addRolesBuilder().setName(role).addAllPermissions(permissions));
        return row.build();
    }
}
