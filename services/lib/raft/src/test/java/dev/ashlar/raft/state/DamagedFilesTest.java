package dev.ashlar.raft.state;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.transport.SnapshotStream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A byte of a table file has changed. */
class DamagedFilesTest {
    @Test
    void aFlippedByteIsAnErrorAndIsRemembered() throws IOException {
        try (StateFixture fixture = new StateFixture()) {
            try (Register register = fixture.open("state")) {
                for (int i = 0; i < 200; i++) {
                    StateFixture.turn(register, i + 1, "key-" + i + "=" + value(i));
                }
            }
            flip(fixture.root.resolve("state"));
            try (Register register = fixture.open("state")) {
                assertThat(register.fileDamage()).isEmpty();
                assertThatThrownBy(register::checksum).isInstanceOf(StateDamagedException.class);
                assertThat(register.fileDamage()).containsIgnoringCase("corruption");
                // Data in other blocks can still be read, and no read returns wrong data.
                int answered = 0;
                for (int i = 0; i < 200; i++) {
                    try {
                        assertThat(register.value("key-" + i)).isEqualTo(value(i));
                        answered++;
                    } catch (StateDamagedException damaged) {
                        assertThat(damaged).hasMessageContaining("cannot read the state");
                    }
                }
                assertThat(answered).isBetween(1, 199);
            }
        }
    }

    @Test
    void aDamagedRowOfABatchIsAnErrorAndNotMissing() throws IOException {
        try (StateFixture fixture = new StateFixture();
                Register register = fixture.open("state")) {
            List<byte[]> keys = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                StateFixture.turn(register, i + 1, "key-" + i + "=" + value(i));
            }
            var unused = register.database().walk(rows -> {
                for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                    keys.add(rows.key());
                }
                return true;
            });
            register.snapshot().close();
            flip(fixture.root.resolve("state"));

            try (StateView view = register.openView()) {
                assertThatThrownBy(() -> register.database().getCold(view, keys))
                        .isInstanceOf(StateDamagedException.class);
            }
            assertThat(register.fileDamage()).containsIgnoringCase("corruption");
        }
    }

    @Test
    void aBaseForTheArchiveEndsBeforeADamagedFile() throws IOException {
        try (StateFixture fixture = new StateFixture();
                Register register = fixture.open("state")) {
            for (int i = 0; i < 200; i++) {
                StateFixture.turn(register, i + 1, "key-" + i + "=" + value(i));
            }
            try (SnapshotFiles files = register.snapshot()) {
                SnapshotStream.write(files, OutputStream.nullOutputStream());
                assertThat(register.fileDamage()).isEmpty();

                flip(fixture.root.resolve("state"));

                assertThatThrownBy(() -> SnapshotStream.write(files, OutputStream.nullOutputStream()))
                        .isInstanceOf(StateDamagedException.class);
                assertThat(register.fileDamage()).contains("Corruption");
            }
        }
    }

    @Test
    void anInstalledSnapshotEndsTheDamage() throws IOException {
        try (StateFixture fixture = new StateFixture();
                Register intact = fixture.open("intact");
                Register register = fixture.open("state")) {
            for (int i = 0; i < 200; i++) {
                StateFixture.turn(register, i + 1, "key-" + i + "=" + value(i));
            }
            register.snapshot().close();
            flip(fixture.root.resolve("state"));
            assertThatThrownBy(register::checksum).isInstanceOf(StateDamagedException.class);
            StateFixture.turn(intact, 201, "a=1");

            register.install(intact.snapshot().directory());

            assertThat(register.fileDamage()).isEmpty();
        }
    }

    @Test
    void aViewEndsWhenTheStateIsReplaced() throws IOException {
        try (StateFixture fixture = new StateFixture();
                Register from = fixture.open("from");
                Register to = fixture.open("to")) {
            StateFixture.turn(from, 1, "a=1");
            StateFixture.turn(from, 2, "b=2");
            StateFixture.turn(to, 1, "a=1");
            StateView view = to.openView();
            assertThat(to.database().checksum(view, bytes -> {}, key -> {}).appliedIndex())
                    .isEqualTo(1);
            to.install(from.snapshot().directory());
            assertThatThrownBy(() -> to.database().checksum(view, bytes -> {}, key -> {}))
                    .hasMessageContaining("closed or replaced");
            view.close();
            assertThat(to.checksum()).isEqualTo(from.checksum());
        }
    }

    @Test
    void aViewDoesNotChange() throws IOException {
        try (StateFixture fixture = new StateFixture();
                Register register = fixture.open("state")) {
            StateFixture.turn(register, 1, "a=1");
            StateChecksum then = register.checksum();
            try (StateView view = register.openView()) {
                StateFixture.turn(register, 2, "a=2");
                assertThat(register.database().checksum(view, bytes -> {}, key -> {}))
                        .isEqualTo(then);
            }
            assertThat(register.checksum()).isNotEqualTo(then);
        }
    }

    /** Must not compress well: the table needs more blocks than the one with the state's own rows. */
    private static String value(int i) {
        StringBuilder text = new StringBuilder();
        new Random(i).ints(600, 'A', 'z').forEach(c -> text.append((char) c));
        return text.toString();
    }

    /** Flips a bit in a data block in the middle of the largest table file. */
    static void flip(Path state) throws IOException {
        try (Stream<Path> files = Files.list(state)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
                long middle = file.length() / 2;
                file.seek(middle);
                int was = file.read();
                file.seek(middle);
                file.write(was ^ 0x10);
            }
        }
    }
}
