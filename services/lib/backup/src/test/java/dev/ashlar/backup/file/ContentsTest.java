package dev.ashlar.backup.file;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

import org.junit.jupiter.api.Test;

import dev.ashlar.backup.Samples;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.BackupItem;
import dev.ashlar.common.backup.BackupWriter;
import dev.ashlar.common.backup.ShardSection;

import static dev.ashlar.backup.Samples.item;
import static dev.ashlar.backup.Samples.keyRow;
import static org.assertj.core.api.Assertions.assertThat;

class ContentsTest {
    @Test
    void theProgressCountsAValueThatBothApisShareOnce() throws IOException {
        String value = "x".repeat(500_000);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(file, new BackupHeader("c-1", 1, "0", 1));
        writer.shard(out -> {
            ShardSection section = ShardSection.begin(out, 0, 1);
            section.addShared(item("a", value), keyRow("a", value, 0).value());
            return section.end();
        });
        writer.finish();
        ByteArrayOutputStream log = new ByteArrayOutputStream();

        Contents.verify(
                new ByteArrayInputStream(file.toByteArray()),
                Progress.inLog(new PrintStream(log, true, StandardCharsets.UTF_8), "verify"));

        assertThat(log.toString(StandardCharsets.UTF_8)).contains("verify: done, 1 key, 0.5 MB");
    }

    @Test
    void theLastLineCountsTheKeysOfAllKeyspaces() throws IOException {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        byte[] file = Samples.backup(
                Samples.item("a", "1"),
                BackupItem.keyspace("team", 0, 0),
                Samples.keyRow("b", "2", 0),
                Samples.revisionRow(9));

        Contents.verify(
                new ByteArrayInputStream(file),
                Progress.inLog(new PrintStream(log, true, StandardCharsets.UTF_8), "verify"));

        assertThat(log.toString(StandardCharsets.UTF_8)).contains("verify: done, 2 keys");
    }

    @Test
    void aPartialBackupIsFitForTheKeyspacesThatItHas() throws IOException {
        Contents partial = Contents.verify(
                new ByteArrayInputStream(Samples.partialBackup(1, Samples.item("a", "1"))), Samples.silent());

        assertThat(partial.unfitFor(Optional.of("team-b"))).isEmpty();
        assertThat(partial.unfitFor(Optional.of("team-a"))).contains("lacks the keyspace team-a");
        assertThat(partial.unfitFor(Optional.empty())).isPresent();
    }
}
