package dev.ashlar.launch;

/** The two kinds of server process in a cluster. */
public enum Service {
    COORDINATOR("coordinator"),
    STORE("store");

    private final String word;

    Service(String word) {
        this.word = word;
    }

    /** The service's lower-case name, as used in process names, paths and messages. */
    public String word() {
        return word;
    }

    /** The name of a process, such as {@code store-0}. */
    public String name(int ordinal) {
        return word + "-" + ordinal;
    }
}
