package dev.ashlar.etcd.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import com.google.protobuf.ByteString;

import dev.ashlar.common.password.Passwords;
import dev.ashlar.etcd.proto.AuthRow;
import dev.ashlar.etcd.proto.UserEntry;
import dev.ashlar.mvcc.EtcdError;

/**
 * Logins of etcd's users. A token names the user and its end, and is signed with a key that all stores have, so every store
 * knows the tokens of the others. A new password ends the tokens of before, and so does the deletion of the user. The
 * clients' libraries then log in again by themselves. {@link LoginRenewals} keeps a token valid while it is in use.
 */
public final class UserLogins {
    static final long VALID_MS = 3_600_000;

    private static final int KEY_BYTES = 32;
    private static final String ALGORITHM = "HmacSHA256";
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    private UserLogins() {}

    /** A new key for the tokens. */
    public static ByteString newKey() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return ByteString.copyFrom(key);
    }

    /** The password as it is stored. Takes some milliseconds. */
    public static String storedPassword(String password) {
        return Passwords.stored(password);
    }

    /** A token for a user who shows the right password. Takes some milliseconds. */
    public static String login(AuthRow auth, String user, String password, long nowMs) {
        String stored = storedPassword(auth, user).orElseThrow(EtcdError.AUTH_FAILED::exception);
        if (!Passwords.matches(password, stored)) {
            throw EtcdError.AUTH_FAILED.exception();
        }
        return token(auth, user, nowMs);
    }

    /** A token for the user that a verified client certificate names; empty without that user, or without logins. */
    public static Optional<String> ofCertificate(AuthRow auth, String commonName, long nowMs) {
        return auth.getEnabled()
                ? storedPassword(auth, commonName).map(exists -> token(auth, commonName, nowMs))
                : Optional.empty();
    }

    /** A new token for an existing user: {@code USER.END.SIGNATURE}. */
    static String token(AuthRow auth, String user, long nowMs) {
        String content = ENCODER.encodeToString(user.getBytes(StandardCharsets.UTF_8)) + "." + (nowMs + VALID_MS);
        return content + "."
                + signature(auth, content, storedPassword(auth, user).orElseThrow());
    }

    /** The user of a token; empty when the token is not valid now. */
    public static Optional<String> userOf(AuthRow auth, String token, long nowMs) {
        String[] parts = token.split("\\.");
        if (parts.length != 3 || !parts[1].matches("\\d{1,18}") || Long.parseLong(parts[1]) < nowMs) {
            return Optional.empty();
        }
        String user;
        try {
            user = new String(Base64.getUrlDecoder().decode(parts[0]), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException noBase64) {
            return Optional.empty();
        }
        byte[] shown = parts[2].getBytes(StandardCharsets.US_ASCII);
        return storedPassword(auth, user)
                .map(stored -> signature(auth, parts[0] + "." + parts[1], stored))
                .filter(expected -> MessageDigest.isEqual(expected.getBytes(StandardCharsets.US_ASCII), shown))
                .map(valid -> user);
    }

    private static Optional<String> storedPassword(AuthRow auth, String user) {
        return auth.getUsersList().stream()
                .filter(entry -> entry.getName().equals(user))
                .findFirst()
                .map(UserEntry::getHashedPassword);
    }

    private static String signature(AuthRow auth, String content, String storedPassword) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(auth.getTokenKey().toByteArray(), ALGORITHM));
            return ENCODER.encodeToString(
                    mac.doFinal((content + "\n" + storedPassword).getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
