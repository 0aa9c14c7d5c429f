package dev.ashlar.store.http;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.kv.command.Precondition;

/**
 * The headers {@code If-Match} and {@code If-None-Match} of one request (RFC 9110, section 13). Ashlar's ETags are
 * revisions in quotes. Any other ETag is valid and matches nothing. Immutable.
 */
final class Conditions {
    static final Conditions NONE = new Conditions(Optional.empty(), Optional.empty());

    private static final int DIGITS_MAX = 18;
    /**
     * A precondition that always fails, for a write whose {@code If-Match} names no usable revision, such as
     * {@code If-Match: "abc"}. It requires a revision so high that no key will ever have it.
     */
    private static final Precondition NEVER = new Precondition.AtRevision(999_999_999_999_999_999L);

    private final Optional<Tags> match;
    private final Optional<Tags> noneMatch;

    private Conditions(Optional<Tags> match, Optional<Tags> noneMatch) {
        this.match = match;
        this.noneMatch = noneMatch;
    }

    /**
     * Parses a request's {@code If-Match} and {@code If-None-Match} headers. Throws {@code invalid_argument} if one is
     * neither {@code *} nor a list of ETags.
     */
    static Conditions of(HttpServerRequest request) {
        return of(Headers.list(request, HttpHeaders.IF_MATCH), Headers.list(request, HttpHeaders.IF_NONE_MATCH));
    }

    /** Parses the values of {@code If-Match} and {@code If-None-Match}. Pass null for a missing header. */
    static Conditions of(String ifMatch, String ifNoneMatch) {
        return ifMatch == null && ifNoneMatch == null
                ? NONE
                : new Conditions(
                        Optional.ofNullable(ifMatch).map(text -> Tags.parse("If-Match", text)),
                        Optional.ofNullable(ifNoneMatch).map(text -> Tags.parse("If-None-Match", text)));
    }

    /**
     * Whether {@code If-Match} and {@code If-None-Match} allow a write to a key that is at the given revision. Revision
     * 0 means that the key does not exist.
     */
    boolean holdAt(long revision) {
        return isMatchedAt(revision) && noneMatch.stream().noneMatch(tags -> tags.have(revision, true));
    }

    /** Whether {@code If-Match} is absent or matches the given revision of the key, which is the key's ETag. */
    boolean isMatchedAt(long revision) {
        return match.stream().allMatch(tags -> tags.have(revision, false));
    }

    /** Whether {@code If-None-Match} names this revision, by a strong or a weak ETag. */
    boolean knows(long revision) {
        return noneMatch.stream().anyMatch(tags -> tags.have(revision, true));
    }

    boolean hasNoneMatch() {
        return noneMatch.isPresent();
    }

    /**
     * Whether the request's conditional headers translate into a single {@link #precondition} of a Raft command. That
     * is so for no header, for {@code If-Match} with one ETag or {@code *}, and for {@code If-None-Match: *}.
     */
    boolean areSimple() {
        return match.isEmpty()
                ? noneMatch.stream().allMatch(Tags::any)
                : noneMatch.isEmpty()
                        && (match.get().any() || match.get().strong().size() <= 1);
    }

    /**
     * Translates the conditional headers into the precondition of a write's Raft command. A command can check only one
     * revision, so the highest is tried first: {@code If-Match: "5", "7"} becomes "the key is at revision 7". If the
     * key turns out to be at revision 5, the caller retries with {@link #preconditionAt}.
     */
    Precondition precondition() {
        if (match.isEmpty()) {
            return noneMatch.isEmpty() ? Precondition.NONE : Precondition.ABSENT;
        }
        if (match.get().any() && noneMatch.isEmpty()) {
            return Precondition.EXISTS;
        }
        return match.get().strong().stream()
                .filter(this::holdAt)
                .max(Long::compare)
                .<Precondition>map(Precondition.AtRevision::new)
                .orElse(NEVER);
    }

    /**
     * Given the key's current revision, returns the precondition "the key is still at {@code revision}" (for 0: "still
     * absent"), which is checked when the write is applied. Empty if the write must be refused, because that revision
     * fails the request's {@code If-Match} or {@code If-None-Match}.
     */
    Optional<Precondition> preconditionAt(long revision) {
        return holdAt(revision)
                ? Optional.of(revision == 0 ? Precondition.ABSENT : new Precondition.AtRevision(revision))
                : Optional.empty();
    }

    /**
     * A parsed {@code If-Match} or {@code If-None-Match} header: {@code *}, or the revisions that its ETags name. ETags
     * that are not revision numbers are dropped, since they cannot match.
     */
    private record Tags(boolean any, Set<Long> strong, Set<Long> weak) {
        boolean have(long revision, boolean weakly) {
            return revision != 0 && (any || strong.contains(revision) || (weakly && weak.contains(revision)));
        }

        static Tags parse(String header, String text) {
            if (text.strip().equals("*")) {
                return new Tags(true, Set.of(), Set.of());
            }
            Tags tags = new Tags(false, new HashSet<>(), new HashSet<>());
            boolean some = false;
            int at = 0;
            while (at < text.length()) {
                char c = text.charAt(at);
                if (c == ' ' || c == '\t' || c == ',') {
                    at++;
                    continue;
                }
                boolean weak = text.startsWith("W/", at);
                int open = weak ? at + 2 : at;
                int close = text.startsWith("\"", open) ? text.indexOf('"', open + 1) : -1;
                if (close < 0 || (close + 1 < text.length() && " \t,".indexOf(text.charAt(close + 1)) < 0)) {
                    throw bad(header);
                }
                revision(text, open + 1, close).ifPresent((weak ? tags.weak : tags.strong)::add);
                some = true;
                at = close + 1;
            }
            if (!some) {
                throw bad(header);
            }
            return tags;
        }

        private static Optional<Long> revision(String text, int from, int to) {
            boolean ours = to > from && to - from <= DIGITS_MAX && text.charAt(from) != '0';
            for (int i = from; ours && i < to; i++) {
                ours = text.charAt(i) >= '0' && text.charAt(i) <= '9';
            }
            return ours ? Optional.of(Long.parseLong(text, from, to, 10)) : Optional.empty();
        }

        private static ApiException bad(String header) {
            return new ApiException(
                    ErrorCode.INVALID_ARGUMENT, header + " must be ETags, such as \"42\" with its quotes, or *");
        }
    }
}
