package dev.ashlar.common.error;

import java.io.PrintStream;
import java.util.HexFormat;

/**
 * A stream for messages, on which {@link #println(String)} prints exactly one line without control characters. Messages
 * quote keys, owners and responses that other clients have written, which must not move the cursor or forge a line of a
 * log.
 */
public final class MessageStream extends PrintStream {
    public MessageStream(PrintStream target) {
        super(target, true, target.charset());
    }

    @Override
    public void println(String message) {
        super.println(escaped(String.valueOf(message)));
    }

    /** Prints a line of a stack trace, whose message may quote such text too. The line keeps its indentation. */
    @Override
    public void println(Object line) {
        String text = String.valueOf(line);
        int indentation = (int) text.chars().takeWhile(c -> c == '\t').count();
        super.println(text.substring(0, indentation) + escaped(text.substring(indentation)));
    }

    /** The text with each control character as its escape in JSON. Escaping twice changes nothing more. */
    public static String escaped(String text) {
        int plain = 0;
        while (plain < text.length() && !ControlCharacters.contains(text.charAt(plain))) {
            plain++;
        }
        if (plain == text.length()) {
            return text;
        }
        StringBuilder clean = new StringBuilder(text.length()).append(text, 0, plain);
        for (int i = plain; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> clean.append("\\n");
                case '\r' -> clean.append("\\r");
                case '\t' -> clean.append("\\t");
                default -> {
                    if (ControlCharacters.contains(c)) {
                        clean.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        clean.append(c);
                    }
                }
            }
        }
        return clean.toString();
    }
}
