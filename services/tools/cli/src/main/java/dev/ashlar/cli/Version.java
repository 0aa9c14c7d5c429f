package dev.ashlar.cli;

/** The version of the {@code ashlar} tool, as compiled into the native executable or given in the jar's manifest. */
final class Version {
    private Version() {}

    static String text() {
        String version =
                BuiltVersion.TEXT.isEmpty() ? Version.class.getPackage().getImplementationVersion() : BuiltVersion.TEXT;
        return "ashlar " + (version == null ? "(from source)" : version);
    }
}
