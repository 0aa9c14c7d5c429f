package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a {@code .properties} file with the JDK's parser, so keys and values are those that a Java program sees. */
final class JavaProperties {
    private static final Pattern BAD_ESCAPE =
            Pattern.compile("(?m)^(?![ \\t\\f]*[#!]).*?(?<!\\\\)\\\\u(?!\\p{XDigit}{4})");

    private static final Pattern SEPARATOR = Pattern.compile("(?m)^(?![ \\t\\f]*[#!]).*[=:]");

    private JavaProperties() {}

    static void read(String text, Items items) throws IOException, InterruptedException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException malformed) {
            Matcher bad = BAD_ESCAPE.matcher(text);
            throw new IOException((bad.find() ? "line " + TextFile.lineAt(text, bad.end()) : "it")
                    + " has \\u without four hexadecimal digits; write a backslash as \\\\");
        }
        // Java also takes a blank as the separator, so any text would pass, such as the error of a failed download.
        if (!properties.isEmpty() && !SEPARATOR.matcher(text).find()) {
            throw new IOException("it is not a .properties file: no line has = or :");
        }
        long number = 0;
        for (String key : new TreeSet<>(properties.stringPropertyNames())) {
            String value = properties.getProperty(key);
            if (value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")) {
                items.noteKey("with quotes around the value, which are part of it in a .properties file");
            }
            items.put("property " + ++number, key, value);
        }
    }
}
