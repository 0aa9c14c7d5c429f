package dev.ashlar.cli.bulk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * SnakeYAML's parser, which refuses valid YAML that its author meant differently, and more nodes than the heap holds.
 * It checks the events, because the composed nodes come too late for the limit, and no longer show a lone {@code !}.
 * A refusal is an {@link UncheckedIOException}.
 */
final class YamlGuard extends ParserImpl {
    private static final Pattern KNOWN_TAG =
            Pattern.compile("tag:yaml\\.org,2002:(str|int|float|bool|null|timestamp|map|seq)");

    private static final List<Flaw> IN_FILE = List.of(
            new Flaw("(?m)^[- ]*+[\\w.-]++:\\xA0", "has a non-breaking space after its colon; use an ordinary space"));

    private static final String JSON_COMMENT = "has a comment of JSON; add --format json, or put the text in quotes";
    private static final List<Flaw> UNQUOTED = List.of(new Flaw("\\*/\\s*+\\{\\s*+\"", JSON_COMMENT));
    /** For a document that is all in braces, as JSON is. */
    private static final List<Flaw> UNQUOTED_IN_BRACES = List.of(new Flaw("(?<!:)//|/\\*", JSON_COMMENT));

    /** What YAML makes of the lines {@code host:db} and {@code port:5432}: one text, in place of a mapping. */
    private static final Pattern JOINED_ENTRIES = Pattern.compile("[\\w.-]++:\\S.*? [\\w.-]++:\\S");

    private static final Pattern ODD_INDENTATION = Pattern.compile("\\p{Zs}");
    private static final Pattern COLON = Pattern.compile("[ \\t]*+:");
    private static final Pattern HASH_VALUE = Pattern.compile("[ \\t]++#[^\\s#]");
    private static final int LOOKAHEAD_CHARS = 80;

    private final int[] codePoints;
    private int nodes;
    private int depth;
    private boolean inBraces;

    private YamlGuard(String text, LoaderOptions options) {
        super(new StreamReader(text), options);
        this.codePoints = text.codePoints().toArray();
    }

    static YamlGuard of(String text, LoaderOptions options) throws IOException {
        Flaw.refuse(IN_FILE, text);
        return new YamlGuard(text, options);
    }

    @Override
    public Event getEvent() {
        Event event = super.getEvent();
        try {
            check(event, event.getStartMark().getLine() + 1);
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
        return event;
    }

    private void check(Event event, int line) throws IOException {
        if (event instanceof NodeEvent && ++nodes > Tree.NODES_MAX) {
            throw Tree.tooLarge();
        }
        switch (event) {
            case CollectionStartEvent start -> {
                checkTag(start.getTag(), line);
                inBraces |= depth == 0 && start.isFlow();
                Tree.checkDepth(++depth, line);
            }
            case CollectionEndEvent _ -> depth--;
            case ScalarEvent scalar -> {
                checkTag(scalar.getTag(), line);
                Optional<String> flaw = scalar.isPlain() && scalar.getTag() == null ? flaw(scalar) : Optional.empty();
                if (flaw.isPresent()) {
                    throw new IOException("line " + line + " " + flaw.get());
                }
            }
            default -> {}
        }
    }

    private static void checkTag(String tag, int line) throws IOException {
        if (tag != null && !KNOWN_TAG.matcher(tag).matches()) {
            throw new IOException(
                    "line " + line + " has a tag, whose meaning would be lost. If the value is text that begins"
                            + " with !, put it in quotes");
        }
    }

    /** The flaw of a scalar without quotes and without a tag. */
    private Optional<String> flaw(ScalarEvent scalar) {
        String text = scalar.getValue();
        if (scalar.getEndMark().getLine() > scalar.getStartMark().getLine()
                && JOINED_ENTRIES.matcher(text).lookingAt()) {
            return Optional.of("lacks a blank after its colon; if it is text, put it in quotes");
        }
        if (text.isEmpty() && (scalar.getAnchor() != null || isFollowedBy(scalar, HASH_VALUE))) {
            return Optional.of("has no value, since # begins a comment and & an anchor; put the value in quotes");
        }
        if (ODD_INDENTATION.matcher(text).lookingAt() && isFollowedBy(scalar, COLON)) {
            return Optional.of("is indented with non-breaking or wide spaces, as text from a web page often is;"
                    + " use ordinary spaces");
        }
        return Flaw.find(inBraces ? UNQUOTED_IN_BRACES : UNQUOTED, text);
    }

    private boolean isFollowedBy(Event event, Pattern text) {
        int end = event.getEndMark().getIndex();
        return text.matcher(new String(codePoints, end, Math.min(LOOKAHEAD_CHARS, codePoints.length - end)))
                .lookingAt();
    }
}
