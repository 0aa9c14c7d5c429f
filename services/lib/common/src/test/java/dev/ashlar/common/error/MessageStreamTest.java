package dev.ashlar.common.error;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class MessageStreamTest {
    @Test
    void aStackTraceKeepsItsIndentationAndEscapesItsMessages() {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Exception fault = new Exception("key a\u001b[2J", new Exception("owner b\nforged"));

        fault.printStackTrace(new MessageStream(new PrintStream(printed, true, StandardCharsets.UTF_8)));

        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .startsWith("java.lang.Exception: key a\\u001b[2J")
                .contains("Caused by: java.lang.Exception: owner b\\nforged")
                .anyMatch(line -> line.startsWith("\tat dev.ashlar.common.error.MessageStreamTest."));
    }
}
