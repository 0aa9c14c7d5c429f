package dev.ashlar.store.forward;

import java.util.OptionalInt;
import java.util.regex.Pattern;

import io.vertx.core.MultiMap;

/** Header with the number of the keyspace that a message between stores is for. Both stores charge the message to it. */
public final class KeyspaceHeader {
    private static final String NAME = "Ashlar-Keyspace";
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    private KeyspaceHeader() {}

    public static MultiMap set(MultiMap headers, int keyspace) {
        return headers.set(NAME, Integer.toString(keyspace));
    }

    /** Empty when the header is missing or not a number. */
    public static OptionalInt of(MultiMap headers) {
        String number = headers.get(NAME);
        return number != null && NUMBER.matcher(number).matches()
                ? OptionalInt.of(Integer.parseInt(number))
                : OptionalInt.empty();
    }
}
