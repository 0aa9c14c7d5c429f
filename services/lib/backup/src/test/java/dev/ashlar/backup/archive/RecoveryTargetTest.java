package dev.ashlar.backup.archive;

import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RecoveryTargetTest {
    /** Recoverable from second 5 to 30 and from 40 to 60, with a second base from 52 on. */
    private final Keys keys = new Keys()
            .chain("aaaaaaaa-1", 1, 0)
            .base(0, 5)
            .logs(0, 30, 10)
            .logs(40, 60, 10)
            .base(40, 52);

    private RecoveryTarget target(String at) throws ArchiveException {
        return RecoveryTarget.of(keys.catalog(), at, Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "2027-01-01T00:00:05Z, 5, 0",
        "2027-01-01T01:00:30+01:00, 30, 0",
        "2027-01-01 00:00:51+00:00, 51, 0",
        "2027-01-01T00:00:52.000Z, 52, 40",
        "latest, 60, 40"
    })
    void aTargetBeginsAtTheNewestBaseBeforeIt(String at, long second, long base) throws ArchiveException {
        assertThat(target(at).timeMs()).isEqualTo(Keys.ms(second));
        assertThat(target(at).base().fromMs()).isEqualTo(Keys.ms(base));
    }

    @ParameterizedTest
    @CsvSource({
        "2027-01-01T00:00:04.999Z, is before the start of the archive. The nearest usable time is 2027-01-01T00:00:05.000Z",
        "2027-01-01T00:00:31Z, gap of the archive. The nearest usable times are 2027-01-01T00:00:30.000Z and 2027-01-01T00:00:40.000Z",
        "2027-01-01T00:01:00.001Z, is after the end of the archive. The nearest usable time is 2027-01-01T00:01:00.000Z",
        "2027-01-01T00:00:10, has no time zone",
        "yesterday, The usable times are from 2027-01-01T00:00:05.000Z to 2027-01-01T00:01:00.000Z",
        "+999999999-01-01T00:00:00Z, is neither a time"
    })
    void otherTimesAreRefusedWithTheUsableOnes(String at, String message) {
        assertThatThrownBy(() -> target(at))
                .isInstanceOf(ArchiveException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aMissingLogObjectEndsThePeriodUntilTheNextBase() throws ArchiveException {
        keys.missingLog().logs(70, 90, 10);

        assertThatThrownBy(() -> target("latest")).hasMessageContaining("an object is missing");
        assertThat(Listing.of(keys.catalog()).getLast()).contains("incomplete", "00:01:00.000Z", "00:01:30.000Z");

        keys.base(80, 85);

        assertThat(target("latest").timeMs()).isEqualTo(Keys.ms(90));
        assertThat(Listing.of(keys.catalog()).stream().skip(1).map(row -> row.replaceAll("2027-01-01T00:|\\.000Z", "")
                        .replaceAll(" +", " ")))
                .containsExactly(
                        "aaaaaaaa-1 recoverable 00:05 00:30 25.0s",
                        "aaaaaaaa-1 gap 00:30 00:40 10.0s",
                        "aaaaaaaa-1 recoverable 00:40 01:00 20.0s",
                        "aaaaaaaa-1 gap 01:00 01:25 25.0s",
                        "aaaaaaaa-1 recoverable 01:25 01:30 5.0s");
    }

    @Test
    void aBaseServesOnlyItsOwnChain() {
        keys.chain("aaaaaaaa-1", 1, 100).logs(100, 120, 10);

        assertThatThrownBy(() -> target("2027-01-01T00:01:50Z")).hasMessageContaining("after the end");
        assertThatThrownBy(() -> target("latest")).hasMessageContaining("their base is not complete");
    }

    @Test
    void theUserChoosesBetweenTimelines() throws ArchiveException {
        keys.chain("bbbbbbbb-2", 1, 20).base(20, 25).logs(20, 90, 10);

        assertThat(target("2027-01-01T00:00:19Z").base().chain().clusterId()).isEqualTo("aaaaaaaa-1");
        assertThatThrownBy(() -> target("2027-01-01T00:00:35Z"))
                .as("in a gap of the first")
                .hasMessageContainingAll("aaaaaaaa-1 (from", "bbbbbbbb-1 (from");
        assertThatThrownBy(() -> target("latest")).hasMessageContaining("--timeline");
        assertThat(RecoveryTarget.of(keys.catalog(), "latest", Optional.of("aaaaaaaa-1"))
                        .timeMs())
                .isEqualTo(Keys.ms(60));
        assertThatThrownBy(() -> RecoveryTarget.of(keys.catalog(), "latest", Optional.of("c")))
                .hasMessageContaining("no timeline c");
    }

    @Test
    void foreignKeysAreIgnoredAndANewerLayoutIsNoticed() {
        ArchiveCatalog catalog = new ArchiveCatalog();

        catalog.add("archive/notes.txt");
        catalog.add("archive/v1/a/1/20271399T000000.000Z/log/x");
        assertThat(catalog.timelines()).isEmpty();
        assertThat(catalog.hasNewerLayout()).isFalse();

        catalog.add("archive/v2/anything");
        assertThat(catalog.hasNewerLayout()).isTrue();
    }
}
