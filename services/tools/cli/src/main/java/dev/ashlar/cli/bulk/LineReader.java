package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.io.Reader;

/**
 * Reader that returns lines of a bounded length, and takes back what a parser has read ahead. {@code BufferedReader}
 * does neither. Not thread-safe.
 */
final class LineReader extends Reader {
    private final Reader in;
    private final char[] block = new char[8 << 10];
    /** The unread characters are those from {@code at}. A string, since its searches are vectorized. */
    private String text = "";

    private int at;
    private boolean endedWithinLine;

    LineReader(Reader in) {
        this.in = in;
    }

    /**
     * Returns the rest of a line without its LF, CR or CRLF; empty at the end of the input. Of a line with more than
     * {@code charsMax} characters, it returns a beginning that has more than that too.
     */
    String line(int charsMax) throws IOException {
        StringBuilder start = null;
        while (hasMore()) {
            int feed = text.indexOf('\n', at);
            int end = feed < 0 ? text.length() : feed;
            int carriageReturn = text.indexOf('\r', at, end);
            end = carriageReturn < 0 ? end : carriageReturn;
            String part = text.substring(at, end);
            at = end;
            if (end < text.length()) {
                at++;
                if (carriageReturn >= 0 && hasMore() && text.charAt(at) == '\n') {
                    at++;
                }
                return start == null ? part : start.append(part).toString();
            }
            start = start == null ? new StringBuilder(part) : start.append(part);
            if (start.length() > charsMax) {
                return start.toString();
            }
        }
        endedWithinLine = true;
        return start == null ? "" : start.toString();
    }

    /** Whether {@link #line} has met the end of the input instead of a line break. */
    boolean endedWithinLine() {
        return endedWithinLine;
    }

    void unread(String characters) {
        text = characters.concat(text.substring(at));
        at = 0;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (!hasMore()) {
            return -1;
        }
        int count = Math.min(length, text.length() - at);
        text.getChars(at, at + count, into, offset);
        at += count;
        return count;
    }

    private boolean hasMore() throws IOException {
        if (at == text.length()) {
            text = new String(block, 0, Math.max(0, in.read(block)));
            at = 0;
        }
        return at < text.length();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
