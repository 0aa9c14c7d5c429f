package dev.ashlar.measure.compare;

import java.util.Arrays;
import java.util.List;

import dev.ashlar.bench.report.Markdown;

/** Puts measured ratios beside the documented ones, so that a regression shows. */
final class DocumentedRatios {
    private DocumentedRatios() {}

    /** The table of {@link Report#ratios}, with the documented figure in parentheses as far as the columns are the same. */
    static String beside(String measured, String documented) {
        List<List<String>> now = rows(measured);
        List<List<String>> before = rows(documented);
        List<String> head = now.getFirst();
        for (List<String> row : now.subList(1, now.size())) {
            List<String> old = before.stream()
                    .filter(each -> each.getFirst().equals(row.getFirst()))
                    .findFirst()
                    .orElse(List.of());
            for (int i = 1;
                    i < Math.min(row.size(), old.size())
                            && head.get(i).equals(before.getFirst().get(i));
                    i++) {
                row.set(i, row.get(i) + " (" + old.get(i) + ")");
            }
        }
        return "Measured, and in parentheses as docs/benchmarks.md has it:\n\n"
                + Markdown.table(head, now.subList(1, now.size()));
    }

    private static List<List<String>> rows(String text) {
        return text.lines()
                .filter(line -> line.startsWith("| "))
                .map(line -> Arrays.asList(
                        line.substring(1, line.length() - 1).strip().split(" *\\| *", -1)))
                .toList();
    }
}
