package dev.ashlar.store.config;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.common.query.Durations;

/**
 * How much history automatic compaction leaves to a keyspace. At most one of the two amounts is above 0.
 *
 * @param text as it is configured, such as {@code 1h} or {@code 10000rev}
 */
public record HistoryRetention(String text, long ageMs, long revisions) {
    /** No automatic compaction. */
    public static final HistoryRetention ALL = new HistoryRetention("0", 0, 0);

    /** The valid texts, for error messages. */
    public static final String FORMS = "an age such as 30m or 72h, a number of revisions such as 10000rev, or 0";

    /** A bare number is refused: etcd takes it for hours or for revisions, depending on another flag. */
    private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,8})(s|m|h|d|rev)");

    /** Empty when the text is none of the {@link #FORMS}. */
    public static Optional<HistoryRetention> of(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.of(ALL).filter(all -> all.text.equals(text));
        }
        return Optional.of(
                parts.group(2).equals("rev")
                        ? new HistoryRetention(text, 0, Long.parseLong(parts.group(1)))
                        : new HistoryRetention(text, Durations.parseMs("the retention", text, 1, Long.MAX_VALUE), 0));
    }
}
