package dev.ashlar.acceptance.documents;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generator of the lists in docs/settings.md: the settings of a configuration class, each with its default and the
 * comment of the class.
 *
 * <p>A list stands between the marks {@code <!-- StoreConfig -->} and {@code <!-- end -->}. The rest of the page is
 * written by hand. A setting that the stores have with the same default is only named in the coordinators' list.
 */
final class SettingsPage {
    private static final Pattern LIST = Pattern.compile("(<!-- (\\w+) -->\n).*?(<!-- end -->)", Pattern.DOTALL);
    private static final Pattern SETTING = Pattern.compile(
            "/\\*\\*((?:(?!\\*/).)*)\\*/\\s*(?:@WithDefault\\(\"([^\"]*)\"\\)\\s*)?[\\w<>]+ (\\w+)\\(\\);",
            Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("\\{@link (\\w+)}");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+):(.*)}");

    /** Sections of the page that replace links to classes. */
    private static final Map<String, String> EXPLAINED =
            Map.of("StoreMemory", "[memory](#memory)", "EventLoops", "[threads](#threads)");

    private static final int LINE_CHARS_MAX = 120;
    private static final long MIB = 1 << 20;

    private SettingsPage() {}

    /** The page with all lists regenerated from the classes. */
    static String refreshed(String page) throws IOException {
        StringBuilder refreshed = new StringBuilder();
        Set<String> described = new HashSet<>();
        Matcher list = LIST.matcher(page);
        while (list.find()) {
            list.appendReplacement(
                    refreshed,
                    Matcher.quoteReplacement(list.group(1) + settings(list.group(2), described) + list.group(3)));
        }
        return list.appendTail(refreshed).toString();
    }

    private static String settings(String configurationClass, Set<String> described) throws IOException {
        String source = Files.readString(
                Repository.files("services", "/" + configurationClass + ".java").getFirst());
        StringBuilder lines = new StringBuilder();
        List<String> repeated = new ArrayList<>();
        for (MatchResult setting : SETTING.matcher(source).results().toList()) {
            String name =
                    "ASHLAR_" + setting.group(3).replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
            String value = setting.group(2) == null ? "" : " (default " + readable(name, setting.group(2)) + ")";
            if (described.add(name + value)) {
                lines.append(wrapped("`" + name + "`" + value + ": " + text(setting.group(1))));
            } else {
                repeated.add("`" + name + "`");
            }
        }
        if (!repeated.isEmpty()) {
            lines.append(wrapped("As for the stores: " + String.join(", ", repeated) + "."));
        }
        return lines.toString();
    }

    private static String readable(String name, String value) {
        Matcher variable = VARIABLE.matcher(value);
        if (variable.matches()) {
            return "`$" + variable.group(1) + "`, or `" + variable.group(2) + "` without it";
        }
        if (name.endsWith("_MS") && Long.parseLong(value) >= 10_000) {
            return "`" + value + "`, " + Long.parseLong(value) / 1_000 + " s";
        }
        if (name.contains("_BYTES") && Long.parseLong(value) >= MIB) {
            return "`" + value + "`, " + Long.parseLong(value) / MIB + " MiB";
        }
        return "`" + value + "`";
    }

    private static String text(String comment) {
        String text = comment.replaceAll("\\s*\n\\s*\\* ?", " ").strip().replaceAll("\\{@code ([^}]*)}", "`$1`");
        return LINK.matcher(text).replaceAll(link -> EXPLAINED.getOrDefault(link.group(1), "`" + link.group(1) + "`"));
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
