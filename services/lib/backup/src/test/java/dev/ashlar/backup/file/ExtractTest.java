package dev.ashlar.backup.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.Limits;
import dev.ashlar.common.backup.BackupItem;

import static dev.ashlar.backup.Samples.backup;
import static dev.ashlar.backup.Samples.item;
import static dev.ashlar.backup.Samples.keyRow;
import static dev.ashlar.backup.Samples.leaseRow;
import static dev.ashlar.backup.Samples.revisionRow;
import static dev.ashlar.backup.Samples.silent;
import static org.assertj.core.api.Assertions.assertThat;

class ExtractTest {
    @TempDir
    private Path directory;

    private final List<String> found = new ArrayList<>();

    @Test
    void aLeasedKeyGetsTheTtlOfItsLeaseAndUnfitKeysAreCounted() throws IOException {
        assertThat(extract(Optional.empty())).isEqualTo(2);

        assertThat(found).containsExactly("app/a=1 0", "app/leader=n1 5000", "app/session=s 700");
    }

    @Test
    void aNamedKeyspaceHasItsOwnKeysAndLeases() throws IOException {
        assertThat(extract(Optional.of("team"))).isZero();

        assertThat(found).containsExactly("app/a= 0", "app/leader=t 60000");
    }

    private long extract(Optional<String> keyspace) throws IOException {
        Path file = Files.write(
                directory.resolve("a.backup"),
                backup(
                        item("app/a", "1"),
                        item("app/leader", "n1"),
                        item("app/session", "s", 700),
                        item("other", "2"),
                        keyRow("app/large", "x".repeat(Limits.VALUE_BYTES_MAX + 1), 0),
                        keyRow("app/leader", "n1", Long.MAX_VALUE),
                        keyRow(new byte[] {-1}, new byte[1], 0),
                        leaseRow(Long.MAX_VALUE, 5),
                        revisionRow(9),
                        BackupItem.keyspace("team", 0, 0),
                        keyRow("app/a", "", 0),
                        keyRow("app/leader", "t", Long.MAX_VALUE),
                        leaseRow(Long.MAX_VALUE, 60),
                        revisionRow(3)));
        return Extract.keys(
                file,
                Contents.verify(file, silent()),
                keyspace,
                name -> name.startsWith("app/"),
                key -> found.add(
                        key.name() + "=" + new String(key.value(), StandardCharsets.UTF_8) + " " + key.ttlMs()));
    }
}
