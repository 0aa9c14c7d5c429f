package dev.ashlar.backup.job;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.error.ApiException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RecoverArgumentsTest {
    private static RecoverArguments parse(String line) {
        return RecoverArguments.parse(List.of(line.split(" ")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--list",
                "--from s3://b/p --list",
                "--from /a --from /b /file",
                "--from s3://b/p --at latest --timeline 4b-1 --exclude-keyspaces a,b /file"
            })
    void everyFormIsPassedOnUnchanged(String line) {
        assertThat(String.join(" ", parse(line).words())).isEqualTo(line);
    }

    @Test
    void theJobTakesEmptyOptionsAsAbsent() {
        assertThat(parse("--job --at=latest --timeline= --exclude-keyspaces= /file")
                        .words())
                .containsExactly("--at", "latest", "/file");
    }

    @Test
    void theJobNeedsNoSource() {
        assertThat(parse("--job --at latest /file")).matches(job -> job.isJob() && job.isOfArchive());
    }

    @ParameterizedTest
    @CsvSource({
        "--from /a, needs the FILE",
        "--from /a --at latest f, need an archive",
        "--from /a --job f, --job needs",
        "--from /a --from s3://b --list, the only --from",
        "--from s3://b f, either --list or --at",
        "--list f, neither a FILE",
        "--list --exclude-keyspaces a, does not take",
        "--at 1 --at 2 f, given twice",
        "--at latest f g, unexpected argument",
        "--form /a f, is --from meant"
    })
    void aMistakeIsNamed(String line, String message) {
        assertThatThrownBy(() -> parse(line)).isInstanceOf(ApiException.class).hasMessageContaining(message);
    }
}
