package dev.ashlar.measure.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class MarkedPageTest {
    @Test
    void onlyTheMarkedPartOfAPageIsReplaced() {
        String page = "# Benchmarks\n\nBefore.\n\n<!-- x:begin -->\nold\n<!-- x:end -->\n\nAfter.\n";
        assertThat(MarkedPage.replace(page, "x", "new"))
                .isEqualTo("# Benchmarks\n\nBefore.\n\n<!-- x:begin -->\nnew\n<!-- x:end -->\n\nAfter.\n");
        assertThat(MarkedPage.replace("Text.\n", "y", "new"))
                .isEqualTo("Text.\n\n<!-- y:begin -->\nnew\n<!-- y:end -->\n");
    }

    @Test
    void aTableThatIsTooWideLosesItsPadding(@TempDir Path dir) throws IOException {
        Path page = dir.resolve("page.md");

        MarkedPage.write(page, "x", "| a" + " ".repeat(120) + "|\n|:" + "-".repeat(121) + "|\n\n| b   |");

        assertThat(Files.readString(page)).contains("| a |\n|:--|\n\n| b   |");
    }

    @Test
    void writtenTextIsWrappedAndTablesAreNot(@TempDir Path dir) throws IOException {
        Path page = dir.resolve("page.md");
        String row = "| " + "x ".repeat(70) + "|";

        MarkedPage.write(page, "x", "word ".repeat(30) + "\n\n" + row);

        assertThat(Files.readString(page)).contains(row);
        assertThat(Files.readString(page).lines().filter(line -> line.startsWith("word")))
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
    }
}
