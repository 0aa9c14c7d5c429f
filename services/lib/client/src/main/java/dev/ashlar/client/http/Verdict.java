package dev.ashlar.client.http;

/**
 * Classifies a response by whether the request was applied, and whether to retry it.
 *
 * <table> <caption>By status and code</caption> <tr><td>503 {@code no_leader}, {@code draining},
 * {@code login_unavailable}; 429</td><td>not
 * applied; retry later or at another server</td></tr> <tr><td>502, 504, 503 without a code of the API</td><td>outcome
 * unknown; a retry may settle it</td></tr> <tr><td>500</td><td>outcome unknown; a retry does not help</td></tr>
 * <tr><td>401, 403, other 503</td><td>not applied by this attempt</td></tr> <tr><td>all others</td><td>final, also for
 * earlier attempts of the same call</td></tr> </table>
 */
enum Verdict {
    LATER,
    LATER_UNKNOWN,
    UNKNOWN,
    REFUSED,
    DECIDED;

    static Verdict of(Answer answer) {
        return switch (answer.status()) {
            case 401, 403 -> REFUSED;
            case 429 -> LATER;
            case 500 -> UNKNOWN;
            case 502, 504 -> LATER_UNKNOWN;
            case 503 ->
                switch (Problem.parse(answer).code()) {
                    case "no_leader", "draining", "login_unavailable" -> LATER;
                    case "http_503" -> LATER_UNKNOWN;
                    default -> REFUSED;
                };
            default -> DECIDED;
        };
    }

    /** Whether to retry the request. */
    boolean comesLater() {
        return this == LATER || this == LATER_UNKNOWN;
    }

    /** Whether a write with such a response may have been applied. */
    boolean leavesUnknown() {
        return this == LATER_UNKNOWN || this == UNKNOWN;
    }
}
