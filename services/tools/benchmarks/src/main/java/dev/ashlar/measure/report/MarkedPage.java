package dev.ashlar.measure.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

import dev.ashlar.bench.report.Markdown;

/**
 * A Markdown page of which a program writes only the parts between its markers, {@code <!-- name:begin -->} and {@code
 * <!-- name:end -->}; what people wrote around them stays.
 */
public final class MarkedPage {
    private static final int LINE_CHARS_MAX = 120;

    private MarkedPage() {}

    /** {@code page} with the part {@code name} replaced, or appended when the page has no such markers. */
    public static String replace(String page, String name, String content) {
        String begin = "<!-- " + name + ":begin -->";
        String end = "<!-- " + name + ":end -->";
        String part = begin + "\n" + content.strip() + "\n" + end;
        int from = page.indexOf(begin);
        int to = page.indexOf(end);
        if (from < 0 || to < from) {
            return page.isBlank() ? part + "\n" : page.stripTrailing() + "\n\n" + part + "\n";
        }
        return page.substring(0, from) + part + page.substring(to + end.length());
    }

    /** The part {@code name} of a page; empty when the page has none. */
    public static String part(String page, String name) {
        int from = page.indexOf("<!-- " + name + ":begin -->");
        int to = page.indexOf("<!-- " + name + ":end -->");
        return from < 0 || to < from ? "" : page.substring(from, to);
    }

    /** Replaces the part in a file, with its text wrapped; creates the file when it is missing. */
    public static void write(Path file, String name, String content) throws IOException {
        String page = Files.exists(file) ? Files.readString(file) : "# Benchmarks\n";
        if (file.getParent() != null) {
            Files.createDirectories(file.getParent());
        }
        Files.writeString(
                file,
                replace(
                        page,
                        name,
                        Markdown.wrap(content).lines().map(MarkedPage::narrowed).collect(Collectors.joining("\n"))));
    }

    /** Removes the padding from a row of a table that is too wide for the page. */
    private static String narrowed(String line) {
        return line.startsWith("|") && line.length() > LINE_CHARS_MAX
                ? line.replaceAll(" {2,}", " ").replaceAll("-{3,}", "--")
                : line;
    }
}
