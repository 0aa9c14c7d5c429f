package dev.ashlar.cli.bulk;

import java.util.Map;

/**
 * The assignments of a {@code .env} or {@code .properties} file. Only the last assignment of each name is imported, so
 * that it also wins with {@code --if-absent}.
 */
final class Assignments {
    record Assigned(int line, String value) {}

    private final Items items;
    private final Map<String, Assigned> byName;

    /**
     * Collects assignments in {@code byName}, an empty map whose iteration order determines the order of the import.
     */
    Assignments(Items items, Map<String, Assigned> byName) {
        this.items = items;
        this.byName = byName;
    }

    void add(int line, String name, String value) {
        Assigned earlier = byName.put(name, new Assigned(line, value));
        if (earlier != null) {
            items.noteKey("line " + line + " after line " + earlier.line(), "repeated; the last value counts");
        }
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    void putAll() throws InterruptedException {
        for (Map.Entry<String, Assigned> last : byName.entrySet()) {
            items.put(
                    "line " + last.getValue().line(),
                    last.getKey(),
                    last.getValue().value());
        }
    }
}
