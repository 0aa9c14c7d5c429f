package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.json.JsonReadFeature;

/**
 * Reads nested JSON with Jackson's streaming parser. Comments and trailing commas are accepted, as in many settings
 * files.
 */
final class JsonTree {
    static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    private final JsonParser parser;
    private int nodes;

    private JsonTree(JsonParser parser) {
        this.parser = parser;
    }

    /** Parses the text as a single JSON document. A text without one gives an empty mapping. */
    static Tree read(String text) throws IOException {
        try (JsonParser parser = JSON.createParser(text)) {
            return new JsonTree(parser).document();
        }
    }

    private Tree document() throws IOException {
        try {
            if (parser.nextToken() == null) {
                return Tree.empty();
            }
            Tree root = node(1);
            if (parser.nextToken() != null) {
                throw new IOException("a second document begins on line " + line()
                        + ". Import one at a time, or leave out --flatten for the lines of an export");
            }
            return root;
        } catch (JsonEOFException cut) {
            throw new IOException(
                    "it ends before its last quote or bracket is closed, so it may have been cut short", cut);
        } catch (JsonProcessingException invalid) {
            throw invalid(parser, invalid);
        }
    }

    /** Reports only the error's position: Jackson's message quotes the input, which may contain secrets. */
    static IOException invalid(JsonParser parser, JsonProcessingException cause) {
        return new IOException(
                "it is not valid JSON at line " + parser.currentLocation().getLineNr() + ", column "
                        + parser.currentLocation().getColumnNr()
                        + ". Check the commas, the brackets, the double quotes and the backslashes there",
                cause);
    }

    /** Parses the JSON object, array or scalar at the parser's current position into a tree. */
    private Tree node(int depth) throws IOException {
        // The limit applies before the tree is complete: 16 MiB of JSON can have more nodes than the heap holds.
        if (++nodes > Tree.NODES_MAX) {
            throw Tree.tooLarge();
        }
        int line = line();
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            Tree.checkDepth(depth, line);
            Tree.Mapping mapping = new Tree.Mapping(line, new LinkedHashMap<>());
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                int nameLine = line();
                String name = parser.currentName();
                parser.nextToken();
                mapping.add(nameLine, name, node(depth + 1));
            }
            return mapping;
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            Tree.checkDepth(depth, line);
            List<Tree> list = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                list.add(node(depth + 1));
            }
            return new Tree.Sequence(line, list);
        }
        return new Tree.Scalar(line, parser.getText(), parser.hasToken(JsonToken.VALUE_NULL));
    }

    private int line() {
        return parser.currentTokenLocation().getLineNr();
    }
}
