package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class VotePromiseTest {
    private static final Timing LONG = new Timing(250, 6_100);
    private static final Timing SHORT = new Timing(100, 300);

    @TempDir
    private Path directory;

    @Test
    void theDefaultNeedsNoFile() throws IOException {
        VotePromise.open(directory, new Timing(250, 1_500), true).forgetInherited();

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aLongerPromiseIsInheritedUntilItHasExpired() throws IOException {
        VotePromise.open(directory, LONG, true);
        VotePromise.open(directory, SHORT, true);

        VotePromise third = VotePromise.open(directory, SHORT, true);
        third.forgetInherited();

        assertThat(third.inheritedNanos()).isEqualTo(6_000_000_000L);
        assertThat(VotePromise.open(directory, SHORT, true).inheritedNanos()).isEqualTo(300_000_000);
    }

    @Test
    void aPromiseThatCannotBeRecordedIsNotMade() throws IOException {
        Files.createDirectory(directory.resolve("vote-promise.new"));

        assertThat(VotePromise.open(directory, LONG, true).nanos()).isEqualTo(VotePromise.DEFAULT_NANOS);
    }

    @Test
    void aDamagedFileIsRefused() throws IOException {
        Files.write(directory.resolve("vote-promise"), new byte[] {0, -1});

        assertThatThrownBy(() -> VotePromise.open(directory, SHORT, true)).hasMessageContaining("is damaged");
    }
}
