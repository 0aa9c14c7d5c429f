package dev.ashlar.client;

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class EntryTest {
    @Test
    void itsTextHasTheLengthOfTheValue() {
        Entry entry = new Entry("a", "secret".getBytes(StandardCharsets.UTF_8), 7, "text/plain");

        assertThat(entry).hasToString("Entry[key=a, value=6 bytes, revision=7, contentType=text/plain]");
    }
}
