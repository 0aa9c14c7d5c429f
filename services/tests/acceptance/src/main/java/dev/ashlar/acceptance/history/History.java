package dev.ashlar.acceptance.history;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/**
 * A recorded history of operations. Threads may add concurrently; a read during that sees a part of the operations.
 */
public final class History {
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();

    public void add(Operation operation) {
        operations.add(operation);
    }

    /** All operations, in the order in which they were added. */
    public List<Operation> all() {
        return List.copyOf(operations);
    }

    /** The operations of each key. */
    public Map<String, List<Operation>> byKey() {
        return operations.stream()
                .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toUnmodifiableList()));
    }
}
