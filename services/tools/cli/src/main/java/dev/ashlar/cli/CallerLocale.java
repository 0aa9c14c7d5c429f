package dev.ashlar.cli;

import java.util.Map;

/**
 * Restores the user's locale for child processes. {@code bin/ashlar} overrides {@code LC_ALL} to run this process with
 * UTF-8.
 */
public final class CallerLocale {
    private CallerLocale() {}

    public static void restore(Map<String, String> environment) {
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
