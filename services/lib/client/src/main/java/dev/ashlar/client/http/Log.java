package dev.ashlar.client.http;

/** The client's logger. It is looked up at each use, so a short program that has nothing to log starts no logging. */
public final class Log {
    private Log() {}

    public static System.Logger get() {
        return System.getLogger("dev.ashlar.client");
    }
}
