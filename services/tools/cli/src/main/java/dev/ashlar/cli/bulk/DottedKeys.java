package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Flattens a YAML or JSON document into property names as Spring uses them, such as
 * {@code server.hosts[0].name}. The node count and the total size are limited after YAML aliases are expanded, since a
 * few lines of aliases can stand for billions of keys.
 */
final class DottedKeys {
    private static final int CHARS_MAX = 32 << 20;
    private static final Pattern BELOW_QUARKUS = Pattern.compile("(%[^.]*\\.)?quarkus(\\.|$)");

    private final Map<String, Tree.Scalar> values = new LinkedHashMap<>();
    private int nodes;
    private long chars;

    private DottedKeys() {}

    static void put(Tree root, Items items) throws IOException, InterruptedException {
        if (!(root instanceof Tree.Mapping)) {
            throw new IOException(
                    "--flatten needs names at the top level, but this is "
                            + (root instanceof Tree.Sequence
                                    ? "a list"
                                    : "one value; in YAML, a name ends with a colon and a blank. If it is JSON, add --format json"));
        }
        DottedKeys keys = new DottedKeys();
        keys.add("", root, 0);
        for (Map.Entry<String, Tree.Scalar> entry : keys.values.entrySet()) {
            items.put(
                    "line " + entry.getValue().line(),
                    entry.getKey(),
                    entry.getValue().text());
        }
    }

    /**
     * Flattens a YAML or JSON value into one dotted key for each leaf, such as {@code server.port}. {@code depth} is
     * the value's nesting level (0 for the root), which is checked against the recursion limit.
     */
    private void add(String key, Tree node, int depth) throws IOException {
        Tree.checkDepth(depth, node.line());
        chars += key.length()
                + (node instanceof Tree.Scalar scalar ? scalar.text().length() : 0);
        if (++nodes > Tree.NODES_MAX || chars > CHARS_MAX) {
            throw Tree.tooLarge();
        }
        switch (node) {
            case Tree.Scalar scalar -> {
                if (!scalar.isNull()) {
                    addValue(key, scalar);
                }
            }
            case Tree.Sequence(int line, var list) -> {
                for (int i = 0; i < list.size(); i++) {
                    add(key + "[" + i + "]", list.get(i), depth + 1);
                }
                if (list.isEmpty()) {
                    addValue(key, new Tree.Scalar(line, "", false));
                }
            }
            case Tree.Mapping(int line, var entries) -> {
                for (Map.Entry<String, Tree> entry : entries.entrySet()) {
                    add(joined(key, entry.getKey()), entry.getValue(), depth + 1);
                }
                if (entries.isEmpty() && depth > 0) {
                    addValue(key, new Tree.Scalar(line, "", false));
                }
            }
        }
    }

    /**
     * Builds the property name of a nested YAML or JSON entry: parent {@code a} and name {@code b} give {@code a.b}.
     * The name {@code ~} gives just {@code a}, as in Quarkus, and {@code [b]} gives {@code a[b]}, as in Spring.
     * Below {@code quarkus}, a name with a dot gets the quotes that Quarkus gives it.
     */
    private static String joined(String parent, String name) {
        if (name.equals("~")) {
            return parent;
        }
        if (name.contains(".")
                && !name.contains("\"")
                && !name.startsWith("[")
                && BELOW_QUARKUS.matcher(parent).lookingAt()) {
            return parent + ".\"" + name + '"';
        }
        return parent.isEmpty() || name.startsWith("[") ? parent + name : parent + "." + name;
    }

    private void addValue(String key, Tree.Scalar value) throws IOException {
        Tree.Scalar earlier = values.putIfAbsent(key, value);
        if (earlier != null) {
            throw new IOException("lines " + earlier.line() + " and " + value.line() + " both give the key '" + key
                    + "'; remove one");
        }
    }
}
