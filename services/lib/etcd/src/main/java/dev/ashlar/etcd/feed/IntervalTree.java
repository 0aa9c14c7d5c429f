package dev.ashlar.etcd.feed;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;

import dev.ashlar.mvcc.KeyRange;

/**
 * Interval tree of key ranges, which may overlap or be equal. It is a treap in the order of the ranges' first keys, and each
 * node knows the range below it that ends last. Not thread-safe.
 */
final class IntervalTree<T> {
    /** A range in the tree, and its value. */
    static final class Node<T> {
        private final KeyRange range;
        private final T value;
        /** Orders ranges with the same first key. */
        private final long serial;

        private final int priority = ThreadLocalRandom.current().nextInt();
        private KeyRange endsLast;
        private Node<T> left;
        private Node<T> right;

        private Node(KeyRange range, T value, long serial) {
            this.range = range;
            this.value = value;
            this.serial = serial;
            this.endsLast = range;
        }

        private boolean isBefore(Node<T> other) {
            int order = KeyRange.compare(range.key(), other.range.key());
            return order == 0 ? serial < other.serial : order < 0;
        }

        private Node<T> with(Node<T> newLeft, Node<T> newRight) {
            left = newLeft;
            right = newRight;
            endsLast = later(later(range, left), right);
            return this;
        }

        private static KeyRange later(KeyRange range, Node<?> subtree) {
            return subtree != null && subtree.endsLast.endsAfter(range) ? subtree.endsLast : range;
        }
    }

    private Node<T> root;
    private long added;

    boolean isEmpty() {
        return root == null;
    }

    Node<T> add(KeyRange range, T value) {
        Node<T> node = new Node<>(range, value, added++);
        root = insert(root, node);
        return node;
    }

    /** Removes a node, which must be in the tree. */
    void remove(Node<T> node) {
        root = remove(root, node);
    }

    void forEach(Consumer<T> action) {
        forEach(root, action);
    }

    /** Visits each range that contains any of the keys, once. The keys must be sorted. */
    void forEachContaining(List<ByteString> keys, Consumer<T> action) {
        search(root, keys, 0, action);
    }

    private Node<T> insert(Node<T> top, Node<T> node) {
        if (top == null) {
            return node;
        }
        if (node.isBefore(top)) {
            Node<T> child = insert(top.left, node);
            return child.priority > top.priority
                    ? child.with(child.left, top.with(child.right, top.right))
                    : top.with(child, top.right);
        }
        Node<T> child = insert(top.right, node);
        return child.priority > top.priority
                ? child.with(top.with(top.left, child.left), child.right)
                : top.with(top.left, child);
    }

    private Node<T> remove(Node<T> top, Node<T> node) {
        if (top.serial == node.serial) {
            return merge(top.left, top.right);
        }
        return node.isBefore(top)
                ? top.with(remove(top.left, node), top.right)
                : top.with(top.left, remove(top.right, node));
    }

    private Node<T> merge(Node<T> low, Node<T> high) {
        if (low == null || high == null) {
            return low == null ? high : low;
        }
        return low.priority > high.priority
                ? low.with(low.left, merge(low.right, high))
                : high.with(merge(low, high.left), high.right);
    }

    private void forEach(Node<T> top, Consumer<T> action) {
        if (top != null) {
            forEach(top.left, action);
            action.accept(top.value);
            forEach(top.right, action);
        }
    }

    /** Searches a subtree for the keys from an index on. */
    private void search(Node<T> top, List<ByteString> keys, int from, Consumer<T> action) {
        if (top == null || from == keys.size() || !top.endsLast.endsAfter(keys.get(from))) {
            return;
        }
        search(top.left, keys, from, action);
        int first = from
                + KeyIndex.countWhile(
                        keys.size() - from, i -> KeyRange.compare(keys.get(from + i), top.range.key()) < 0);
        if (first < keys.size() && top.range.endsAfter(keys.get(first))) {
            action.accept(top.value);
        }
        search(top.right, keys, first, action);
    }
}
