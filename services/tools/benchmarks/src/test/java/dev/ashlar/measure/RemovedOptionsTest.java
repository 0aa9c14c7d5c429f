package dev.ashlar.measure;

import java.io.PrintWriter;
import java.io.StringWriter;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class RemovedOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "compare,--watchers,100",
        "compare,--parts,'txn,lock'",
        "compare,--program,benchmark",
        "large,--rounds,3"
    })
    void removedOptionIsAcceptedWithANotice(String command, String option, String value) {
        StringWriter notices = new StringWriter();

        BenchMain.commandLine().setErr(new PrintWriter(notices)).parseArgs(command, option, value, "--page", "none");

        assertThat(notices.toString()).hasLineCount(1).contains(option + " is ignored");
    }
}
