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
 * {@code If-Match} and {@code If-None-Match} of one request, evaluated as RFC 9110, section 13, says. An ETag of ours
 * is a revision in quotes; one of anybody else is valid and matches nothing. Immutable.
 */
final class Conditions {
    static final Conditions NONE = new Conditions(Optional.empty(), Optional.empty());

    private static final int DIGITS_MAX = 18;
    /** The largest revision that an ETag can name: no key ever has it. */
    private static final Precondition NEVER = new Precondition.AtRevision(999_999_999_999_999_999L);

    private final Optional<Tags> match;
    private final Optional<Tags> noneMatch;

    private Conditions(Optional<Tags> match, Optional<Tags> noneMatch) {
        this.match = match;
        this.noneMatch = noneMatch;
    }

    /** Those of a request; throws {@code invalid_argument} for what is no list of ETags. */
    static Conditions of(HttpServerRequest request) {
        return of(Headers.list(request, HttpHeaders.IF_MATCH), Headers.list(request, HttpHeaders.IF_NONE_MATCH));
    }

    /** By the texts of both headers; null for one that is not there. */
    static Conditions of(String ifMatch, String ifNoneMatch) {
        return ifMatch == null && ifNoneMatch == null
                ? NONE
                : new Conditions(
                        Optional.ofNullable(ifMatch).map(text -> Tags.parse("If-Match", text)),
                        Optional.ofNullable(ifNoneMatch).map(text -> Tags.parse("If-None-Match", text)));
    }

    /** Whether a write may take effect on a key at this revision, 0 when there is none. */
    boolean holdAt(long revision) {
        return isMatchedAt(revision) && noneMatch.stream().noneMatch(tags -> tags.have(revision, true));
    }

    /** Whether {@code If-Match} lets a reader see a key at this revision. */
    boolean isMatchedAt(long revision) {
        return match.stream().allMatch(tags -> tags.have(revision, false));
    }

    /** Whether a reader knows the key at this revision by {@code If-None-Match}; weak tags count as well. */
    boolean knows(long revision) {
        return noneMatch.stream().anyMatch(tags -> tags.have(revision, true));
    }

    /** Whether the reader has named what it knows. */
    boolean hasNoneMatch() {
        return noneMatch.isPresent();
    }

    /** Whether {@link #precondition} says everything: one tag, or {@code *}. */
    boolean areSimple() {
        return match.isEmpty()
                ? noneMatch.stream().allMatch(Tags::any)
                : noneMatch.isEmpty()
                        && (match.get().any() || match.get().strong().size() <= 1);
    }

    /**
     * What the log is to check when the write is applied. It knows one revision at a time: where there are several,
     * this is the likeliest, and {@link #preconditionAt} says how to go on when the log refuses it.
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
     * The precondition for a key that is at this revision, 0 for none; empty when the write may not take effect there.
     */
    Optional<Precondition> preconditionAt(long revision) {
        return holdAt(revision)
                ? Optional.of(revision == 0 ? Precondition.ABSENT : new Precondition.AtRevision(revision))
                : Optional.empty();
    }

    /** A list of ETags as far as they are revisions, or {@code *}. */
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
