package dev.ashlar.cli.command;

import java.util.Map;

/**
 * The locale of who called {@code bin/ashlar}, which gives this process one of UTF-8: what ashlar runs for a user gets
 * it back.
 */
final class CallerLocale {
    private CallerLocale() {}

    static void restore(Map<String, String> environment) {
        String caller = environment.remove("ASHLAR_CALLER_LC_ALL");
        if (caller == null) {
            return;
        }
        if (caller.isEmpty()) {
            environment.remove("LC_ALL");
        } else {
            environment.put("LC_ALL", caller);
        }
    }
}
