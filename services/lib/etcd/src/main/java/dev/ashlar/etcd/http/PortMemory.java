package dev.ashlar.etcd.http;

import dev.ashlar.common.memory.Budget;

/** The budget of a port for exchanges that have no account yet. */
public record PortMemory(Budget budget) {
    public PortMemory(long heapBytes) {
        this(new Budget(Budget.Sizes.ofHeap(heapBytes)));
    }
}
