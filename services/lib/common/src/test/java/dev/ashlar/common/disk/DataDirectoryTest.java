package dev.ashlar.common.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class DataDirectoryTest {
    @TempDir
    Path temp;

    @Test
    void keepsTheDiskIdOfTheFirstStart() {
        Path data = temp.resolve("data");
        String first;
        try (DataDirectory directory = DataDirectory.open(data)) {
            first = directory.diskId();
        }
        try (DataDirectory directory = DataDirectory.open(data)) {
            assertThat(directory.diskId()).isEqualTo(first).matches("[0-9a-f]{16}");
        }
        try (DataDirectory other = DataDirectory.open(temp.resolve("other"))) {
            assertThat(other.diskId()).isNotEqualTo(first);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "disk wal", "disk wal state"})
    void completesSettingAsideAfterAKill(String moved) throws IOException {
        String damagedId = startWithData();
        Path aside = Files.createDirectory(temp.resolve("damaged.new"));
        for (String name : moved.split(" ", -1)) {
            Files.move(temp.resolve(name), aside.resolve(name));
        }

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.diskId()).isNotEqualTo(damagedId);
        }

        assertThat(temp.toFile().list()).containsOnly("lock", "disk", "damaged");
        assertThat(temp.resolve("damaged").toFile().list()).containsOnly("disk", "wal", "state");
    }

    @Test
    void keepsItsIdentityAfterAKillBeforeTheFirstMove() throws IOException {
        String id = startWithData();
        Files.createDirectory(temp.resolve("damaged.new"));

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.diskId()).isEqualTo(id);
            assertThat(directory.setAside().toFile().list()).containsOnly("disk", "wal", "state");
        }
    }

    @Test
    void refusesDataWithoutADiskIdAlthoughEarlierDataWasSetAside() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.setAside();
        }
        startWithData();

        Files.delete(temp.resolve("disk"));

        assertThatThrownBy(() -> DataDirectory.open(temp)).hasMessageContaining("but no file 'disk'");
    }

    @Test
    void closesTheDataOfAnOlderVersionToOtherUsers() throws IOException {
        startWithData();
        List<Path> paths = List.of(temp, temp.resolve("wal"), temp.resolve("disk"));
        for (Path path : paths) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }

        DataDirectory.open(temp).close();

        for (Path path : paths) {
            assertThat(Files.getPosixFilePermissions(path)).doesNotContain(PosixFilePermission.OTHERS_READ);
        }
    }

    private String startWithData() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            Files.createDirectory(temp.resolve("wal"));
            Files.createDirectory(temp.resolve("state"));
            return directory.diskId();
        }
    }

    @Test
    void refusesASecondProcess() {
        try (DataDirectory first = DataDirectory.open(temp.resolve("data"))) {
            assertThatThrownBy(() -> DataDirectory.open(first.path()))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("in use by another process");
        }
    }

    /** Regression: {@code ashlar status} reported that every store was empty. */
    @Test
    void reportsTheSizeOfItsFiles() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp.resolve("data"))) {
            Files.createDirectory(directory.path().resolve("wal"));
            Files.write(directory.path().resolve("wal/0.wal"), new byte[1_000]);

            assertThat(directory.bytes()).isGreaterThanOrEqualTo(1_000);
        }
    }

    @Test
    void refusesAVolumeThatIsNotMounted() {
        assertThatThrownBy(() -> DataDirectory.open(temp.resolve("missing/data")))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("is the volume mounted?");
    }

    @Test
    void refusesDataWithoutAnIdentityAndTakesAFreshFileSystem() throws IOException {
        Files.createDirectory(temp.resolve("lost+found"));
        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.diskId()).hasSize(16);
        }
        Files.createDirectory(temp.resolve("wal"));
        Files.delete(temp.resolve("disk"));
        assertThatThrownBy(() -> DataDirectory.open(temp)).hasMessageContaining("holds 'wal' but no file 'disk'");
    }

    @Test
    void startsAgainAfterACrashBeforeTheIdentityWasWritten() throws IOException {
        Files.writeString(temp.resolve("disk.new"), "form");
        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.diskId()).hasSize(16);
        }
    }

    @Test
    void anOlderVersionRefusesARaisedFormat() throws IOException {
        String property = "dev.ashlar.pretended-format";
        int newer = DataDirectory.FORMAT + 1;
        System.setProperty(property, "" + newer);
        try (DataDirectory next = DataDirectory.open(temp)) {
            assertThat(next.format()).as("a version that may be rolled back").isEqualTo(4);
            next.raiseFormat(newer);
            next.raiseFormat(1);
            assertThat(next.format()).isEqualTo(newer);
            assertThatThrownBy(() -> next.raiseFormat(newer + 1))
                    .hasMessageContaining("format " + (newer + 1) + " is newer than " + newer);
        } finally {
            System.clearProperty(property);
        }
        assertThatThrownBy(() -> DataDirectory.open(temp))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(
                        "has format " + newer + ", this version reads formats up to " + DataDirectory.FORMAT)
                .hasMessageContaining("written by a newer version");
        System.setProperty(property, "" + newer);
        try (DataDirectory next = DataDirectory.open(temp)) {
            assertThat(next.format()).isEqualTo(newer);
        } finally {
            System.clearProperty(property);
        }
    }

    @Test
    void anEmptyIdentityIsRestoredFromTheOwnerFile() throws IOException {
        Files.writeString(temp.resolve("disk"), "format=1\ndisk_id=00ff00ff00ff00ff\n");
        String diskId;
        try (DataDirectory directory = DataDirectory.open(temp)) {
            diskId = directory.diskId();
            assertThat(directory.owner()).isEmpty();
            directory.belongsTo("store-1");
            directory.raiseFormat(2);
        }
        Files.writeString(temp.resolve("disk"), "");

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.diskId()).isEqualTo(diskId);
            assertThat(directory.format()).isEqualTo(2);
            assertThat(directory.owner()).isEqualTo("store-1");
        }
        assertThat(temp.resolve("disk")).hasContent("format=2\ndisk_id=" + diskId + "\n");
    }

    @Test
    void theOwnerFileOfAnotherDiskIsIgnored() throws IOException {
        try (DataDirectory directory = DataDirectory.open(temp)) {
            directory.belongsTo("store-1");
        }
        Files.writeString(temp.resolve("disk"), "format=1\ndisk_id=00ff00ff00ff00ff\n");

        try (DataDirectory directory = DataDirectory.open(temp)) {
            assertThat(directory.owner()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "format=99;disk_id=00ff00ff00ff00ff | written by a newer version",
                "format=x;disk_id=00ff00ff00ff00ff | no valid format",
                "disk_id=00ff00ff00ff00ff          | no valid format",
                "format=1                          | no valid disk_id",
                "format=1;disk_id=00FF             | no valid disk_id",
            })
    void refusesANewerOrDamagedIdentityAndChangesNothing(String lines, String message) throws IOException {
        Path file = temp.resolve("disk");
        Files.writeString(file, lines.replace(';', '\n') + "\n");
        assertThatThrownBy(() -> DataDirectory.open(temp))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(message);
        assertThat(file).hasContent(lines.replace(';', '\n') + "\n");
        // The lock is released, so an operator can repair the file and try again.
        Files.writeString(file, "format=1\ndisk_id=00ff00ff00ff00ff\n");
        DataDirectory.open(temp).close();
    }
}
