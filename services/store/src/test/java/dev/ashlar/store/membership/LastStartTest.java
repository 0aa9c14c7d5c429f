package dev.ashlar.store.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.disk.DataDirectory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An incarnation is valid only in the directory where it was written (S5). */
class LastStartTest {
    @TempDir
    Path temp;

    @Test
    void isKnownToTheNextProcessOnTheDisk() throws IOException {
        Path data = temp.resolve("data");
        try (DataDirectory directory = DataDirectory.open(data)) {
            LastStart first = new LastStart(data, directory.mark());
            assertThat(first.incarnation()).isEmpty();
            first.remember(7);
            first.remember(8);
        }
        try (DataDirectory directory = DataDirectory.open(data)) {
            assertThat(new LastStart(data, directory.mark()).incarnation()).hasValue(8);
        }
    }

    @Test
    void isNothingOnACopyOfTheDisk() throws IOException {
        Path data = temp.resolve("data");
        Path copy = Files.createDirectory(temp.resolve("copy"));
        try (DataDirectory directory = DataDirectory.open(data)) {
            new LastStart(data, directory.mark()).remember(7);
        }
        for (String file : new String[] {"disk", "incarnation", "lock"}) {
            Files.copy(data.resolve(file), copy.resolve(file));
        }
        try (DataDirectory directory = DataDirectory.open(copy)) {
            assertThat(new LastStart(copy, directory.mark()).incarnation()).isEmpty();
            // Control: the mark tells the directories apart, not the file.
            try (DataDirectory original = DataDirectory.open(data)) {
                assertThat(new LastStart(copy, original.mark()).incarnation()).hasValue(7);
            }
        }
    }

    @Test
    void aDiskThatWasGivenAHigherNumberThanItKnowsIsAnOlderCopy() throws IOException {
        LastStart first = new LastStart(temp, "here");
        assertThat(first.isOlderThan(7)).as("a new disk").isFalse();
        first.beginRegistration();
        first.remember(7);

        assertThat(new LastStart(temp, "here").isOlderThan(7)).isFalse();
        assertThat(new LastStart(temp, "elsewhere").isOlderThan(8)).isTrue();
    }

    @Test
    void aNumberThatNeverArrivedMakesNoOlderCopy() throws IOException {
        LastStart first = new LastStart(temp, "here");
        first.remember(7);
        first.beginRegistration();

        LastStart afterACrash = new LastStart(temp, "here");

        assertThat(afterACrash.isOlderThan(8)).isFalse();
        assertThat(afterACrash.incarnation()).hasValue(7);
        afterACrash.beginRegistration();
        afterACrash.remember(9);
        assertThat(new LastStart(temp, "here").isOlderThan(10)).isTrue();
    }

    @Test
    void isForgottenWhenTheProcessWasFenced() throws IOException {
        LastStart last = new LastStart(temp, "here");
        last.remember(7);
        last.forget();
        assertThat(last.incarnation()).isEmpty();
        last.forget();
    }

    @Test
    void isNothingWhenTheFileSystemTellsNoMarkOrTheFileIsDamaged() throws IOException {
        LastStart unmarked = new LastStart(temp, "");
        unmarked.remember(7);
        assertThat(unmarked.incarnation()).isEmpty();
        LastStart last = new LastStart(temp, "here");
        for (String damaged : new String[] {"", "7", "7\n", "x\nhere\n", "-7\nhere\n", "7\nhere\nmore\n"}) {
            Files.writeString(temp.resolve("incarnation"), damaged);
            assertThat(last.incarnation()).as(damaged).isEmpty();
        }
    }

    @Test
    void runsWithoutCoordinatorsDoNotHideWhereTheLogEnded() throws IOException {
        new LastStart(temp, "here").remember(7);
        for (long position : new long[] {10, 90}) {
            LastStart alone = new LastStart(temp, "here");
            alone.beginRegistration();
            alone.startsAlone(position);
        }

        LastStart last = new LastStart(temp, "here");

        assertThat(last.beganAloneBefore(40)).isTrue();
        assertThat(last.beganAloneBefore(10)).as("an honest disk").isFalse();
    }

    @Test
    void aRegisteredStoreForgetsThatPositionEvenIfItCannotWriteItsIncarnation() throws IOException {
        LastStart last = new LastStart(temp, "here");
        last.beginRegistration();
        last.startsAlone(10);
        Files.createDirectories(temp.resolve("incarnation.new/blocked"));

        assertThatThrownBy(() -> last.remember(8)).isInstanceOf(IOException.class);

        assertThat(new LastStart(temp, "here").beganAloneBefore(40)).isFalse();
    }
}
