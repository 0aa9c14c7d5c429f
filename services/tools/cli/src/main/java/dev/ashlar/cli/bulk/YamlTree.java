package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Turns the nodes that SnakeYAML composes into a {@link Tree}. Nodes keep scalars such as {@code no} and {@code 007} as
 * text. Error messages give line numbers and never quote values, which may be secrets.
 */
final class YamlTree {
    /** Maximum input size, as in SnakeYAML's default. */
    private static final int CHARS_MAX = 3 << 20;

    /**
     * Limit on the entries that YAML merge keys ({@code <<}) may copy. Ordinary aliases copy nothing and do not count.
     */
    private static final int MERGED_ENTRIES_MAX = 1_000_000;

    private static final String BACKSLASH_ADVICE =
            "A backslash in double quotes begins an escape: write / without one, and \\\\ for a backslash";

    /** Advice by the start of SnakeYAML's description of an error. */
    private static final Map<String, String> ADVICE = Map.of(
            "found character '\\t", "Replace the tab with spaces",
            "found unknown escape character", BACKSLASH_ADVICE,
            "expected escape sequence", BACKSLASH_ADVICE,
            "could not find expected ':'", "A name ends with a colon and a blank",
            "found unexpected end of stream", "A closing quote is missing",
            "found undefined alias", "The alias names no anchor; put text that begins with * in quotes",
            "expected ',' or ", "Check the commas and brackets, and put a value with ? in quotes");

    /** The trees of the nodes with an anchor, which all of their aliases share. */
    private final Map<Node, Tree> anchored = new HashMap<>();
    /** The nodes from the root to the one that is being converted. */
    private final Set<Node> unfinished = new HashSet<>();

    private long mergedEntries;

    private YamlTree() {}

    /** Parses the single non-empty YAML document in the text. A text without one gives an empty mapping. */
    static Tree read(String text) throws IOException {
        if (text.length() > CHARS_MAX) {
            throw new IOException("it is larger than 3 MiB, the limit for YAML; split it");
        }
        LoaderOptions options = new LoaderOptions();
        // YamlGuard limits the depth first, and DottedKeys limits what the aliases expand to.
        options.setNestingDepthLimit(Tree.DEPTH_MAX + 1);
        options.setMaxAliasesForCollections(Tree.NODES_MAX);
        try {
            return new YamlTree().onlyDocument(new Composer(YamlGuard.of(text, options), new Resolver(), options));
        } catch (UncheckedIOException refused) {
            throw refused.getCause();
        } catch (ReaderException control) {
            throw new IOException(
                    "line %d has the character U+%04X, which YAML does not allow"
                            .formatted(Flaw.lineAt(text, text.indexOf(control.getCodePoint())), control.getCodePoint()),
                    control);
        } catch (MarkedYAMLException invalid) {
            throw new IOException(message(invalid), invalid);
        } catch (YAMLException | IllegalArgumentException invalid) {
            throw new IOException("it cannot be read as YAML 1.1. Check its backslashes, tags and directives", invalid);
        }
    }

    /** Describes a syntax error in our own words, since SnakeYAML's can quote the input. */
    private static String message(MarkedYAMLException invalid) {
        Mark at = invalid.getProblemMark();
        String begun = invalid.getContextMark() == null
                ? ""
                : " (" + invalid.getContext() + " from line "
                        + (invalid.getContextMark().getLine() + 1) + ")";
        String advice = ADVICE.entrySet().stream()
                .filter(known -> invalid.getProblem().startsWith(known.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("Check the indentation there, and put a value with punctuation in quotes");
        return "it cannot be read as YAML 1.1 at line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1)
                + begun + ". " + advice + ". If it is JSON, add --format json";
    }

    private Tree onlyDocument(Composer composer) throws IOException {
        Tree only = null;
        while (composer.checkNode()) {
            Tree root = tree(composer.getNode());
            if (!(root instanceof Tree.Scalar scalar && scalar.text().isEmpty())) {
                if (only != null) {
                    throw Tree.secondDocument(root.line());
                }
                only = root;
            }
        }
        return only == null ? Tree.empty() : only;
    }

    private Tree tree(Node node) throws IOException {
        if (anchored.containsKey(node)) {
            return anchored.get(node);
        }
        int line = node.getStartMark().getLine() + 1;
        if (!unfinished.add(node)) {
            throw new IOException("the value on line " + line + " contains an alias of itself");
        }
        Tree tree =
                switch (node) {
                    case MappingNode mapping -> mapping(line, mapping);
                    case SequenceNode sequence -> sequence(line, sequence);
                    default -> scalar(line, (ScalarNode) node);
                };
        unfinished.remove(node);
        if (node.getAnchor() != null) {
            anchored.put(node, tree);
        }
        return tree;
    }

    private static Tree scalar(int line, ScalarNode node) {
        // To YAML, a name without any text after it is null too. The frameworks give it an empty value.
        boolean isWritten = node.getEndMark().getIndex() > node.getStartMark().getIndex();
        return new Tree.Scalar(line, node.getValue(), isWritten && node.getTag().equals(Tag.NULL));
    }

    private Tree sequence(int line, SequenceNode node) throws IOException {
        List<Tree> list = new ArrayList<>();
        for (Node item : node.getValue()) {
            list.add(tree(item));
        }
        return new Tree.Sequence(line, list);
    }

    private Tree mapping(int line, MappingNode node) throws IOException {
        Tree.Mapping mapping = new Tree.Mapping(line, new LinkedHashMap<>());
        List<Tree> merged = new ArrayList<>();
        for (NodeTuple entry : node.getValue()) {
            Tree key = tree(entry.getKeyNode());
            if (!(key instanceof Tree.Scalar(int nameLine, String name, var _))) {
                throw new IOException("line " + key.line() + " has a name that is not text. If it is a template such as"
                        + " {{ name }}, render the file first, or put the value in quotes");
            }
            Tree value = tree(entry.getValueNode());
            if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                merged.addAll(value instanceof Tree.Sequence several ? several.items() : List.of(value));
                countMerged(merged.size());
            } else {
                mapping.add(nameLine, name, value);
            }
        }
        for (Tree source : merged) {
            if (!(source instanceof Tree.Mapping defaults)) {
                throw new IOException(
                        "the mapping on line " + line + " merges something with << that is not a mapping");
            }
            countMerged(defaults.entries().size());
            defaults.entries().forEach(mapping.entries()::putIfAbsent);
        }
        return mapping;
    }

    private void countMerged(int entries) throws IOException {
        mergedEntries += entries;
        if (mergedEntries > MERGED_ENTRIES_MAX) {
            throw new IOException("its merges with << copy more than " + MERGED_ENTRIES_MAX + " entries");
        }
    }
}
