package dev.ashlar.node.login;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files in {@code ASHLAR_AUTH_CACHE_DIR}, which carry what an issuer has said over a restart. They are only a cache, so
 * an I/O error is logged and otherwise ignored. Blocks.
 */
record SavedState(Optional<Path> directory) {
    private static final Logger LOG = LoggerFactory.getLogger(SavedState.class);

    /** Creates the directory, for this user alone. Without a usable directory, nothing is saved. */
    static SavedState in(Optional<String> name) {
        try {
            if (name.isPresent()) {
                Path directory = Files.createDirectories(Path.of(name.get()));
                // This also fails if the directory belongs to another user.
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
            return new SavedState(name.map(Path::of));
        } catch (IOException unusable) {
            LOG.warn(
                    "ASHLAR_AUTH_CACHE_DIR cannot be used, so logins need their issuer after a restart: {}",
                    unusable.toString());
            return new SavedState(Optional.empty());
        }
    }

    /** Returns the contents of a file; empty if there is none. */
    String read(String name) {
        try {
            return directory.isEmpty() ? "" : Files.readString(directory.get().resolve(name));
        } catch (NoSuchFileException none) {
            return "";
        } catch (IOException unreadable) {
            LOG.warn("the cache of logins cannot be read: {}", unreadable.toString());
            return "";
        }
    }

    /** Replaces a file atomically. */
    void write(String name, String contents) {
        if (directory.isEmpty()) {
            return;
        }
        Path file = directory.get().resolve(name);
        try {
            Path next = Files.writeString(file.resolveSibling(name + ".next"), contents);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException unwritable) {
            // Delete the outdated contents, which may have a key or token that has been revoked.
            boolean isGone = file.toFile().delete() || Files.notExists(file);
            LOG.warn("the cache of logins cannot be written{}: {}", isGone ? "" : " or deleted", unwritable.toString());
        }
    }
}
