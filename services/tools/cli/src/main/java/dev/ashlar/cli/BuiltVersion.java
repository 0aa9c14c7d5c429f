package dev.ashlar.cli;

/** The version of a native executable, captured at image build time. Empty on a JVM. */
final class BuiltVersion {
    static final String TEXT = System.getProperty("ashlar.version", "");

    private BuiltVersion() {}
}
