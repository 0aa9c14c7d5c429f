package dev.ashlar.acceptance.observability;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generator of the lists in docs/metrics.md, from scrapes of running processes. A list stands between the marks
 * {@code <!-- store -->} and {@code <!-- end -->}. The rest of the page is written by hand.
 */
final class MetricsReference {
    private static final Pattern LIST = Pattern.compile("(<!-- (\\w+) -->\n).*?(<!-- end -->)", Pattern.DOTALL);
    private static final Pattern HELP = Pattern.compile("(?m)^# HELP ((?:ashlar|etcd|grpc)_\\w+) (.*)$");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final int LINE_CHARS_MAX = 120;

    private MetricsReference() {}

    /** @param scrapes pages in Prometheus' text format, by the names of their lists */
    static String refreshed(String page, Map<String, String> scrapes) {
        return LIST.matcher(page)
                .replaceAll(list ->
                        Matcher.quoteReplacement(list.group(1) + list(scrapes.get(list.group(2))) + list.group(3)));
    }

    private static String list(String scrape) {
        return HELP.matcher(scrape)
                .results()
                .filter(help -> !help.group(1).endsWith("_max"))
                .map(help -> wrapped(item(scrape, help)))
                .sorted()
                .collect(Collectors.joining());
    }

    private static String item(String scrape, MatchResult help) {
        String name = help.group(1);
        String typeLine = "# TYPE " + name + " ";
        String type = scrape.lines()
                .filter(line -> line.startsWith(typeLine))
                .findFirst()
                .orElseThrow()
                .substring(typeLine.length());
        Set<String> labels = scrape.lines()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + "_count{"))
                .flatMap(line -> LABEL.matcher(line).results())
                .map(label -> "`" + label.group(1) + "`")
                .collect(Collectors.toCollection(TreeSet::new));
        String by = labels.isEmpty() ? "" : " by " + String.join(", ", labels);
        return "`" + name + "` (" + type + by + "): " + help.group(2).strip() + ".";
    }

    private static String wrapped(String item) {
        StringBuilder lines = new StringBuilder();
        String line = "*";
        for (String word : List.of(item.split(" "))) {
            if (line.length() + 1 + word.length() > LINE_CHARS_MAX) {
                lines.append(line).append('\n');
                line = " ";
            }
            line += " " + word;
        }
        return lines.append(line).append('\n').toString();
    }
}
