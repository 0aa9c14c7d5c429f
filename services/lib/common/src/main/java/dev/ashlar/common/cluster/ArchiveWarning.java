package dev.ashlar.common.cluster;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A fault of continuous backup that the recoverable period does not show. */
public enum ArchiveWarning {
    BASE_FAILING("new bases fail, so a recovery takes longer and nothing expires"),
    BASE_MISSING("the newest writes have no base yet, and cannot be recovered"),
    EXPIRY_FAILING("expired objects cannot be deleted"),
    CLOCK_SKEW("the archiver's clock differs from the stores' by more than 2 s, and so does the time of a recovery");

    /** Request header with the codes, separated by commas. */
    public static final String HEADER = "Ashlar-Archive-Warnings";

    /** Response header with the store's clock, in milliseconds since 1970. */
    public static final String CLOCK_HEADER = "Ashlar-Clock-Ms";

    private final String text;

    ArchiveWarning(String text) {
        this.text = text;
    }

    /** The name in the live view and in the metrics. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String text() {
        return text;
    }

    /** Returns the warnings that have these codes. Codes that this version does not know are ignored. */
    public static Stream<ArchiveWarning> among(List<String> codes) {
        return Stream.of(values()).filter(warning -> codes.contains(warning.code()));
    }
}
