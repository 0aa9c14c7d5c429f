package dev.ashlar.access.answer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.common.error.ErrorCode;

import static org.assertj.core.api.Assertions.assertThat;

/** The page that explains the codes of the problems. */
class ErrorCodesPageTest {
    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void explainsEveryCodeWithItsStatus(ErrorCode code) throws IOException {
        assertThat(Files.readString(Path.of("../../../docs/api.md")))
                .contains("\n| `" + code.code() + "` | " + code.status() + " | ");
    }
}
