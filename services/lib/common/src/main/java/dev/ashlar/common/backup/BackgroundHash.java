package dev.ashlar.common.backup;

import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;

/**
 * SHA-256 of a section's payloads, computed on another thread while the caller computes the hash of the file. Holds a
 * copy of one frame. Not thread-safe.
 */
final class BackgroundHash {
    private final MessageDigest digest = Sha256.digest();
    private CompletableFuture<Void> hashed = CompletableFuture.completedFuture(null);
    private byte[] copy = new byte[0];

    void update(Frame frame) {
        hashed.join();
        if (copy.length < frame.length()) {
            copy = new byte[frame.length()];
        }
        System.arraycopy(frame.bytes(), 0, copy, 0, frame.length());
        hashed = CompletableFuture.runAsync(() -> digest.update(copy, 0, frame.length()));
    }

    byte[] digest() {
        hashed.join();
        return digest.digest();
    }
}
