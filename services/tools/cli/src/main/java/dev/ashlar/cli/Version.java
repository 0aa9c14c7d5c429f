package dev.ashlar.cli;

/** The version of the command line, from the native build or else from the jar's manifest. */
final class Version {
    private Version() {}

    static String text() {
        String version =
                BuiltVersion.TEXT.isEmpty() ? Version.class.getPackage().getImplementationVersion() : BuiltVersion.TEXT;
        return "ashlar " + (version == null ? "(from source)" : version);
    }
}
