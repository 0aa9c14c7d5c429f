package dev.ashlar.launch;

/** The two services. */
public enum Service {
    COORDINATOR("coordinator"),
    STORE("store");

    private final String word;

    Service(String word) {
        this.word = word;
    }

    /** The word in names, paths and messages. */
    public String word() {
        return word;
    }

    /** The name of a process, such as {@code store-0}. */
    public String name(int ordinal) {
        return word + "-" + ordinal;
    }
}
