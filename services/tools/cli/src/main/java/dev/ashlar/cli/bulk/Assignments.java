package dev.ashlar.cli.bulk;

import java.util.Map;

/**
 * The assignments of a {@code .env} or {@code .properties} file. Only the last one of a name becomes an item, so that it also
 * counts with {@code --if-absent}.
 */
final class Assignments {
    record Assigned(int line, String value) {}

    private final Items items;
    private final Map<String, Assigned> byName;

    /** @param byName an empty map, which gives the order of the items */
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
