package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A node of a YAML or JSON document. Scalars keep their source text, without type conversion. A YAML alias refers to
 * the same node object as its anchor.
 */
sealed interface Tree {
    /** Maximum nesting of mappings and sequences. */
    int DEPTH_MAX = 64;

    /** Maximum number of scalars, mappings and sequences, with aliases expanded. */
    int NODES_MAX = 500_000;

    /** The 1-based line of the YAML or JSON file on which this value begins. */
    int line();

    /** @param isNull whether the text stands for no value, as an unquoted {@code null} does */
    record Scalar(int line, String text, boolean isNull) implements Tree {}

    record Sequence(int line, List<Tree> items) implements Tree {}

    /** A YAML mapping or JSON object, with its entries in document order. */
    record Mapping(int line, Map<String, Tree> entries) implements Tree {
        /**
         * Adds a name and its value to this mapping. Throws on a duplicate name, since YAML and JSON parsers disagree
         * on whether to merge the two values.
         */
        void add(int nameLine, String name, Tree value) throws IOException {
            if (entries.putIfAbsent(name, value) != null) {
                throw new IOException(
                        "line " + nameLine + " repeats the name '" + name + "' in one mapping; join the two");
            }
        }
    }

    /** The tree of a file without a document. */
    static Tree empty() {
        return new Mapping(1, Map.of());
    }

    static IOException secondDocument(int line) {
        return new IOException("a second document begins on line " + line + ", as for a profile of Spring."
                + " Put each into a file of its own, and import it with its own --prefix");
    }

    static IOException tooLarge() {
        return new IOException("it expands to more than " + NODES_MAX + " nodes or 32 MiB; split it");
    }

    static void checkDepth(int depth, int line) throws IOException {
        if (depth > DEPTH_MAX) {
            throw new IOException("line " + line + " is nested more than " + DEPTH_MAX + " levels deep");
        }
    }
}
