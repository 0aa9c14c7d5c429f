package dev.ashlar.cli.context;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Terminal;
import dev.ashlar.cli.TextFile;

/**
 * The file of contexts, which are named connection profiles; its {@code use} line selects the active one. The path is
 * {@code ASHLAR_CONFIG}, or {@code ashlar/contexts} below {@code XDG_CONFIG_HOME} or {@code ~/.config}.
 *
 * <pre>
 * use = prod
 *
 * [prod]
 * endpoint = https://ashlar.example:8080
 * token-file = /home/me/.ashlar-prod
 * </pre>
 */
public final class Contexts {
    private static final Pattern COMMENT = Pattern.compile("\\s+#.*");
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*?)\\1(\\s+#.*)?");

    private final Path file;
    private final Map<String, Context> contexts = new TreeMap<>();
    private String used = "";

    private Contexts(Path file) {
        this.file = file;
    }

    public static Contexts of(Terminal terminal) {
        String named = terminal.variable("ASHLAR_CONFIG", "");
        String home = terminal.variable("XDG_CONFIG_HOME", terminal.variable("HOME", "") + "/.config");
        Contexts contexts = new Contexts(Path.of(named.isEmpty() ? home + "/ashlar/contexts" : named));
        if (!named.isEmpty() || !home.equals("/.config")) {
            contexts.read();
        }
        return contexts;
    }

    /**
     * Returns the connection settings saved under a name. An empty name means the default that the user selected with
     * {@code ashlar context}, or {@link Context#NONE} if there is no default.
     */
    public Context get(String name) {
        String wanted = name.isEmpty() ? used : name;
        if (wanted.isEmpty()) {
            return Context.NONE;
        }
        Context context = contexts.get(wanted);
        if (context == null) {
            throw new CliException(
                    ExitCode.USAGE,
                    "there is no context '" + wanted + "' in " + file + "; nothing was sent. Known are: "
                            + (contexts.isEmpty() ? "none" : String.join(", ", contexts.keySet())));
        }
        return context;
    }

    public Map<String, Context> all() {
        return contexts;
    }

    /** The name of the selected context, which commands use by default; empty if there is none. */
    public String used() {
        return used;
    }

    public Path file() {
        return file;
    }

    public void put(String name, Context context) {
        contexts.put(name, context);
    }

    public void remove(String name) {
        contexts.remove(name);
        used = used.equals(name) ? "" : used;
    }

    public void use(String name) {
        used = name;
    }

    private void read() {
        if (!Files.exists(file)) {
            return;
        }
        try {
            String section = "";
            int number = 0;
            for (String line : TextFile.lines(file)) {
                number++;
                String text = line.strip();
                if (text.startsWith("[") && text.endsWith("]")) {
                    section = text.substring(1, text.length() - 1).strip();
                    if (contexts.put(section, Context.NONE) != null) {
                        throw new CliException(
                                ExitCode.USAGE, file + ", line " + number + " repeats " + text + "; nothing was sent");
                    }
                } else if (!text.isEmpty() && !text.startsWith("#")) {
                    int equals = text.indexOf('=');
                    if (equals < 0
                            || !set(
                                    section,
                                    text.substring(0, equals).strip(),
                                    value(text.substring(equals + 1).strip()))) {
                        throw new CliException(
                                ExitCode.USAGE,
                                file + ", line " + number + " is not understood; nothing was sent: " + text);
                    }
                }
            }
        } catch (IOException unreadable) {
            throw new CliException(ExitCode.USAGE, "the contexts cannot be read: " + FileTrouble.of(unreadable));
        }
    }

    /** Strips the quotes and any trailing comment from a setting's value in the CLI's configuration file. */
    private static String value(String text) {
        Matcher quoted = QUOTED.matcher(text);
        return quoted.matches() ? quoted.group(2) : COMMENT.matcher(text).replaceFirst("");
    }

    private boolean set(String section, String name, String value) {
        if (section.isEmpty()) {
            used = value;
            return name.equals("use");
        }
        Context old = contexts.get(section);
        Context changed =
                switch (name) {
                    case "endpoint" ->
                        new Context(value, old.coordinator(), old.tokenFile(), old.tokenCommand(), old.authority());
                    case "coordinator" ->
                        new Context(old.endpoint(), value, old.tokenFile(), old.tokenCommand(), old.authority());
                    case "token-file" ->
                        new Context(old.endpoint(), old.coordinator(), value, old.tokenCommand(), old.authority());
                    case "token-command" ->
                        new Context(old.endpoint(), old.coordinator(), old.tokenFile(), value, old.authority());
                    case "cacert" ->
                        new Context(old.endpoint(), old.coordinator(), old.tokenFile(), old.tokenCommand(), value);
                    default -> null;
                };
        if (changed != null) {
            contexts.put(section, changed);
        }
        return changed != null;
    }

    /** Writes all saved connection settings to the user's configuration file, replacing it atomically. */
    public void save() {
        List<String> lines = new ArrayList<>();
        lines.add("# Clusters that `ashlar --context NAME` reaches; `ashlar context` changes this file.");
        add(lines, "use", used);
        contexts.forEach((name, context) -> {
            lines.add("");
            lines.add("[" + name + "]");
            add(lines, "endpoint", context.endpoint());
            add(lines, "coordinator", context.coordinator());
            add(lines, "token-file", context.tokenFile());
            add(lines, "token-command", context.tokenCommand());
            add(lines, "cacert", context.authority());
        });
        try {
            Path folder = file.toAbsolutePath().getParent();
            Files.createDirectories(folder);
            Path next = Files.createTempFile(folder, "contexts", ".new");
            Files.write(next, lines);
            Files.move(next, file, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException unwritable) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the contexts were not saved, nothing was changed: " + FileTrouble.of(unwritable));
        }
    }

    private static void add(List<String> lines, String name, String value) {
        if (value.isEmpty()) {
            return;
        }
        String text = value(value).equals(value) ? value : '"' + value + '"';
        if (text.lines().count() > 1 || !value(text).equals(value)) {
            throw new CliException(
                    ExitCode.USAGE, "the " + name + " must be one line without a comment; nothing was saved");
        }
        lines.add(name + " = " + text);
    }
}
