package dev.ashlar.cli.bulk;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Constant;

/**
 * The input of SnakeYAML's scanner, held in one array. SnakeYAML's own reader copies its whole lookahead for every 1,024
 * characters, so its time grows with the square of a line's length. This class overrides all of its instance methods.
 */
final class YamlText extends StreamReader {
    private final int[] codePoints;
    private int index;
    private int documentStart;
    private int line;
    private int column;

    /** The text has only printable characters, and no carriage return. */
    YamlText(String text) {
        super("");
        this.codePoints = text.codePoints().toArray();
    }

    @Override
    public int peek() {
        return peek(0);
    }

    @Override
    public int peek(int ahead) {
        return index + ahead < codePoints.length ? codePoints[index + ahead] : '\0';
    }

    @Override
    public String prefix(int length) {
        return new String(codePoints, index, Math.min(length, codePoints.length - index));
    }

    @Override
    public String prefixForward(int length) {
        String prefix = prefix(length);
        forward(length);
        return prefix;
    }

    @Override
    public void forward() {
        forward(1);
    }

    @Override
    public void forward(int length) {
        for (int end = Math.min(index + length, codePoints.length); index < end; index++) {
            if (Constant.LINEBR.has(codePoints[index])) {
                line++;
                column = 0;
            } else {
                column++;
            }
        }
    }

    @Override
    public Mark getMark() {
        return new Mark("input", index, line, column, codePoints, index);
    }

    @Override
    public int getIndex() {
        return index;
    }

    @Override
    public int getLine() {
        return line;
    }

    @Override
    public int getColumn() {
        return column;
    }

    @Override
    public int getDocumentIndex() {
        return index - documentStart;
    }

    @Override
    public void resetDocumentIndex() {
        documentStart = index;
    }
}
