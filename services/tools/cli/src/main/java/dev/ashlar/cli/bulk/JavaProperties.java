package dev.ashlar.cli.bulk;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.PropertyResourceBundle;
import java.util.TreeSet;
import java.util.regex.Pattern;

import org.apache.commons.io.input.BOMInputStream;

import dev.ashlar.cli.TextFile;

/**
 * Reads a {@code .properties} file with {@link PropertyResourceBundle}, so keys and values are those that a Java program
 * sees. That parser accepts nearly any bytes, and tells no line numbers, so the file is first searched for flaws.
 */
final class JavaProperties {
    private static final Pattern COMMENT = Pattern.compile("[ \\t\\f]*+[#!]");
    private static final Pattern NEXT_DOCUMENT = Pattern.compile("[#!]---\\s*+");

    private static final List<Flaw> IN_FILE = List.of(Flaw.NUL, Flaw.innerMark("\u00ef\u00bb\u00bf"));
    private static final List<Flaw> IN_ENTRIES = List.of(
            new Flaw("\\\\u(?!\\p{XDigit}{4})", "has \\u without four hexadecimal digits; write a backslash as \\\\"),
            new Flaw(
                    "\\\\[\\p{Alnum}.&&[^tnrfu]]|\\b[A-Z]:\\\\[tnrf]",
                    "has a backslash that Java does not keep; write a backslash as \\\\"));

    /** What ISO 8859-1 makes of other encodings: control characters, and two characters for one of UTF-8. */
    private static final List<Flaw> DECODED = List.of(new Flaw(
            "[\\x80-\\x9f]|[\\xc2\\xc3][\\xa0-\\xbf]",
            "the file is neither all UTF-8 nor all ISO 8859-1; save it as UTF-8"));

    private JavaProperties() {}

    static void read(InputStream in, Items items) throws IOException, InterruptedException {
        byte[] bytes =
                TextFile.bytes(BOMInputStream.builder().setInputStream(in).get(), ImportSource.MEBIBYTES_MAX);
        // The syntax is ASCII in both of the format's encodings, so one character for each byte serves the search.
        refuseFlaws(new String(bytes, StandardCharsets.ISO_8859_1));
        // The JDK's decoder fails on a letter of ISO 8859-1 in the last bytes, so line breaks follow them.
        PropertyResourceBundle bundle = new PropertyResourceBundle(new SequenceInputStream(
                new ByteArrayInputStream(bytes), new ByteArrayInputStream(new byte[] {'\n', '\n', '\n'})));
        int number = 0;
        for (String key : new TreeSet<>(bundle.keySet())) {
            String place = "property " + ++number;
            String value = bundle.getString(key);
            Optional<String> flaw = Flaw.find(DECODED, key + "=" + value);
            if (flaw.isPresent()) {
                items.reject(place, key, flaw.get());
            } else {
                items.put(place, key, value);
            }
        }
    }

    private static void refuseFlaws(String file) throws IOException {
        Flaw.refuse(IN_FILE, file);
        // The file with its comments emptied. A line that continues an entry is no comment.
        StringBuilder entries = new StringBuilder();
        boolean continued = false;
        boolean hasEntries = false;
        int separator = 0;
        int number = 0;
        for (String line : Flaw.withoutEscapedBackslashes(file).lines().toList()) {
            number++;
            if (continued || !(line.isBlank() || COMMENT.matcher(line).lookingAt())) {
                if (separator > 0) {
                    throw Tree.secondDocument(separator);
                }
                entries.append(line);
                continued = line.endsWith("\\");
                hasEntries = true;
            } else if (hasEntries && NEXT_DOCUMENT.matcher(line).matches()) {
                separator = number;
            }
            entries.append('\n');
        }
        Flaw.refuse(IN_ENTRIES, entries.toString());
        // A blank also separates a key from its value, so Java would read any text, even a failed download's error
        // page.
        if (hasEntries && entries.indexOf("=") < 0 && entries.indexOf(":") < 0) {
            throw new IOException("it is not a .properties file: no line has = or :");
        }
    }
}
