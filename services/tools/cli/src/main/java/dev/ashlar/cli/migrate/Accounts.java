package dev.ashlar.cli.migrate;

import java.io.ByteArrayOutputStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;

import static dev.ashlar.common.protobuf.ProtoWriter.field;
import static dev.ashlar.common.protobuf.ProtoWriter.flag;
import static dev.ashlar.common.protobuf.ProtoWriter.joined;
import static dev.ashlar.common.protobuf.ProtoWriter.number;
import static dev.ashlar.common.protobuf.ProtoWriter.text;

/**
 * The users and roles of an etcd cluster. Its API exposes neither passwords nor their hashes.
 *
 * @param isEnabled whether clients must log in
 * @param users the roles of each user
 * @param roles the permissions of each role, as encoded {@code Permission} messages
 */
record Accounts(boolean isEnabled, Map<String, List<String>> users, Map<String, List<byte[]>> roles) {
    static final String ROOT = "root";

    /**
     * Maximum size in bytes of etcd's users and roles, which are copied to the target keyspace as one {@link #encoded}
     * value. The migration is refused if that value is larger.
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
     * Encodes the users and roles as the message {@code AuthRow} of state.proto.
     *
     * @param hashes the hashes of the known passwords, by user
     */
    byte[] encoded(Map<String, String> hashes) {
        ByteArrayOutputStream row = new ByteArrayOutputStream();
        if (isEnabled) {
            byte[] tokenKey = new byte[TOKEN_KEY_BYTES];
            new SecureRandom().nextBytes(tokenKey);
            row.writeBytes(joined(flag(1, true), number(2, 1), field(3, tokenKey)));
        }
        users.forEach((user, granted) -> row.writeBytes(field(
                4,
                text(1, user),
                text(2, hashes.getOrDefault(user, NO_PASSWORD_YET)),
                joined(granted.stream().map(role -> text(3, role)).toArray(byte[][]::new)))));
        roles.forEach((role, permissions) -> row.writeBytes(field(
                5,
                text(1, role),
                joined(permissions.stream().map(one -> field(2, one)).toArray(byte[][]::new)))));
        return row.toByteArray();
    }
}
