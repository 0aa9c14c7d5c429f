package dev.ashlar.cli;

/** The version from the jar's manifest, or that which a native executable was built as. */
final class Version {
    private Version() {}

    static String text() {
        String version =
                BuiltVersion.TEXT.isEmpty() ? Version.class.getPackage().getImplementationVersion() : BuiltVersion.TEXT;
        return "ashlar " + (version == null ? "(from source)" : version);
    }
}
