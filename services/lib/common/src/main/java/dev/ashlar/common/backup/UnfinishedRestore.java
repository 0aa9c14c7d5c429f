package dev.ashlar.common.backup;

/** The advice for an unfinished restore, from a program that does not know the backup's file. */
public final class UnfinishedRestore {
    private static final String FINISH =
            "Unless the restore is still running, finish it with the same backup as FILE: ";

    /** For a restore that has closed {@code /v1/kv} or the keyspace {@code default}. */
    public static final String OF_CLUSTER =
            FINISH + "`ashlar restore FILE --resume`, or " + command("default") + " if it began so";

    private UnfinishedRestore() {}

    public static String ofKeyspace(String name) {
        return FINISH + command(name) + ". To give it up: `ashlar keyspace delete " + name + "`";
    }

    private static String command(String keyspace) {
        return "`ashlar restore FILE --only-keyspace " + keyspace + " --resume`";
    }
}
