package dev.ashlar.cli.output;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** A borderless text table whose columns fit their widest cell, two spaces apart. Rows are buffered until printed. */
public final class Table {
    private final List<List<String>> rows = new ArrayList<>();
    private final int[] widths;
    private boolean printed;

    public Table(List<String> header) {
        rows.add(List.copyOf(header));
        widths = new int[header.size()];
    }

    public Table(String... header) {
        this(List.of(header));
    }

    public Table row(List<String> cells) {
        if (cells.size() != rows.getFirst().size()) {
            throw new IllegalArgumentException("a row of " + cells.size() + " cells in a table of "
                    + rows.getFirst().size() + " columns");
        }
        rows.add(List.copyOf(cells));
        return this;
    }

    public Table row(String... cells) {
        return row(List.of(cells));
    }

    /**
     * Prints the rows added since the last call, with the header only the first time. Columns never shrink, so the
     * pages of one listing line up.
     */
    public void print(PrintStream out) {
        OutputLines buffer = new OutputLines(out);
        lines().forEach(buffer::add);
        buffer.flush();
    }

    /**
     * Returns the buffered rows as aligned lines and clears the buffer. Only the first call that returns rows includes
     * the header.
     */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (rows.size() == 1) {
            return lines;
        }
        for (List<String> row : rows) {
            for (int c = 0; c < widths.length; c++) {
                widths[c] = Math.max(widths[c], Colors.width(row.get(c)));
            }
        }
        StringBuilder line = new StringBuilder();
        for (List<String> row : printed ? rows.subList(1, rows.size()) : rows) {
            line.setLength(0);
            for (int c = 0; c < widths.length; c++) {
                line.append(row.get(c)).repeat(' ', widths[c] - Colors.width(row.get(c)) + 2);
            }
            lines.add(line.toString().stripTrailing());
        }
        printed = true;
        rows.subList(1, rows.size()).clear();
        return lines;
    }
}
