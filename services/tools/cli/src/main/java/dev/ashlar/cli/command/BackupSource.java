package dev.ashlar.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

import dev.ashlar.backup.file.StoredBackup;
import dev.ashlar.backup.s3.Bucket;
import dev.ashlar.backup.s3.S3Location;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Terminal;

/**
 * The backup that an argument names, as a file that can be read more than once. Standard input and objects in S3 are
 * copied into a temporary directory, which only the user can read and which {@link #close} deletes.
 *
 * @param name what to call the backup in messages
 */
record BackupSource(String name, Path file, Optional<Path> temporary) implements AutoCloseable {
    /** @param argument a file, {@code -}, {@code s3://BUCKET/KEY}, or {@code s3://BUCKET/FOLDER/} for the newest backup */
    static BackupSource of(String argument, Terminal terminal) throws IOException {
        if (!argument.equals("-") && !S3Location.isS3(argument)) {
            return new BackupSource(argument, Path.of(argument), Optional.empty());
        }
        Path directory = Files.createTempDirectory("ashlar-");
        BackupSource copy = new BackupSource(argument, directory.resolve("copy.backup"), Optional.of(directory));
        try {
            if (argument.equals("-")) {
                Files.copy(terminal.in(), copy.file, StandardCopyOption.REPLACE_EXISTING);
                return copy;
            }
            return new BackupSource(
                    download(S3Location.parse(argument), copy.file, terminal), copy.file, copy.temporary);
        } catch (IOException | RuntimeException failed) {
            copy.close();
            throw failed;
        }
    }

    private static String download(S3Location location, Path file, Terminal terminal) throws IOException {
        try (Bucket bucket = bucket(location, terminal)) {
            String name = location.name();
            if (name.isEmpty()) {
                name = bucket.list().stream()
                        .findFirst()
                        .map(StoredBackup::name)
                        .orElseThrow(() -> new IOException("the folder has no file that ends in .backup"));
                terminal.err().println("the newest backup is " + bucket.address(name));
            }
            bucket.get(name, file);
            return bucket.address(name);
        }
    }

    static Bucket bucket(S3Location location, Terminal terminal) throws IOException {
        // The SDK logs through SLF4J, which would warn that the command line has no logger.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        return Bucket.open(location, terminal.env());
    }

    @Override
    public void close() {
        if (temporary.isPresent()) {
            try {
                Files.deleteIfExists(file);
                Files.delete(temporary.get());
            } catch (IOException failed) {
                throw new CliException(
                        ExitCode.REFUSED, "a temporary copy of the backup was not deleted: " + FileTrouble.of(failed));
            }
        }
    }
}
