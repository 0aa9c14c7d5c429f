package dev.ashlar.client.http;

import java.io.IOException;
import java.util.List;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.PreconditionFailedException;
import dev.ashlar.client.error.UnknownOutcomeException;

/** An error of the API (RFC 9457): the code, and what was wrong as one sentence. */
public record Problem(String code, String detail, int status) {
    /** Text of the 429 response that a store sends in place of 401 after several invalid tokens from one address. */
    public static final String THROTTLED_TOKEN = "too many invalid tokens";

    /**
     * Start of the error detail for a path that no route serves. Servers send it with {@code not_found}, the code that
     * a missing key has too.
     */
    private static final String NO_ROUTE = "there is nothing at this address";

    /** How the details begin with which a store of 0.7.0 refuses calls in a keyspace. Their advice is outdated. */
    private static final List<String> NOT_IN_OLD_KEYSPACES = List.of(
            "locks and fencing tokens of the HTTP API belong to no keyspace",
            "a key in this keyspace cannot have a ttl",
            "the HTTP API has no history of this keyspace");

    /**
     * Whether a response says that a key or a lock does not exist. False for the 404 of a server that does not know the
     * path, such as a server other than Ashlar.
     */
    public static boolean isNotFound(Answer answer) {
        return answer.status() == 404 && parse(answer).code.equals("not_found");
    }

    /** Whether a response refuses the request's token, so that a new token may help. */
    static boolean refusesToken(Answer answer) {
        return answer.status() == 401
                || (answer.status() == 429 && parse(answer).detail.contains(THROTTLED_TOKEN));
    }

    /** The exception for a response that is not a success. */
    public static AshlarException of(Answer answer) {
        Problem problem = parse(answer);
        return switch (problem.code) {
            case "revision_mismatch", "exists" ->
                new PreconditionFailedException(problem.code, problem.status, problem.detail, answer.revision());
            default -> new AshlarException(problem.code, problem.status, problem.detail);
        };
    }

    static UnknownOutcomeException unknown(Call call, String why) {
        return new UnknownOutcomeException(
                "the outcome of the write is unknown, it may have been applied or not: " + why, call.idempotencyKey());
    }

    static Problem parse(Answer answer) {
        try {
            JsonValue body = JsonValue.parse(answer.body());
            String code = body.path("code").asText();
            String detail = body.path("detail").asText();
            if (detail.startsWith(NO_ROUTE)) {
                return new Problem(
                        "http_" + answer.status(),
                        answer.from()
                                + " does not know this request. Is it the right address? The server may also be older than this client.",
                        answer.status());
            }
            if (NOT_IN_OLD_KEYSPACES.stream().anyMatch(detail::startsWith)) {
                detail = answer.from() + " is older than 0.8.0, and serves no locks, fences, TTLs or history in a"
                        + " keyspace. Nothing was changed; upgrade the stores, and run `ashlar finalize`";
            }
            if (!code.isBlank()) {
                return new Problem(
                        code, sentence(detail.isBlank() ? body.path("title").asText("") : detail), answer.status());
            }
        } catch (IOException notJson) {
            // A proxy or another kind of server has responded, so only the status is known.
        }
        return new Problem(
                "http_" + answer.status(),
                answer.from() + " responded with status " + answer.status()
                        + (answer.status() == 404 ? ": it does not know this request. Is it the right address?" : "."),
                answer.status());
    }

    private static String sentence(String text) {
        String stripped = text.strip();
        return stripped.isEmpty() || stripped.endsWith(".") || stripped.endsWith("?") ? stripped : stripped + ".";
    }
}
