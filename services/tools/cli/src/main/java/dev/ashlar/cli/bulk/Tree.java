package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A node of a YAML or JSON document. Scalars are the text that was typed, and aliases share their node. */
sealed interface Tree {
    /** Maximum nesting of mappings and sequences. */
    int DEPTH_MAX = 64;

    /** The line on which the node begins, from 1. */
    int line();

    record Scalar(int line, String text) implements Tree {}

    record Sequence(int line, List<Tree> items) implements Tree {}

    /** A YAML mapping or JSON object, with its entries in document order. */
    record Mapping(int line, Map<String, Tree> entries) implements Tree {
        /** Adds an entry. A repeated name is refused, since programs disagree on whether the two are merged. */
        void add(int nameLine, String name, Tree value) throws IOException {
            if (entries.putIfAbsent(name, value) != null) {
                throw new IOException(
                        "line " + nameLine + " repeats the name '" + name + "' in one mapping; join the two");
            }
        }
    }

    static void checkDepth(int depth, int line) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("line " + line + " is nested more than " + DEPTH_MAX + " levels deep");
        }
    }
}
