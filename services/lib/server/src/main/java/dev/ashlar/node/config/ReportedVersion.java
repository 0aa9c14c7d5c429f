package dev.ashlar.node.config;

import java.util.Optional;

import org.eclipse.microprofile.config.ConfigProvider;

import dev.ashlar.common.Limits;

/** The version that a process reports: the tag of its image if it knows one, otherwise the version of the build. */
public final class ReportedVersion {
    /** Number of characters of an image digest that are shown as the version, as in {@code docker images}. */
    private static final int DIGEST_CHARS = 12;

    private ReportedVersion() {}

    /**
     * Returns the version or image tag in {@code setting}, or the build's version if the setting has none.
     *
     * @param setting the value of {@code ASHLAR_VERSION}
     */
    public static String of(Optional<String> setting) {
        return setting.map(ReportedVersion::tag)
                .filter(tag -> !tag.isEmpty())
                .orElseGet(() -> ConfigProvider.getConfig()
                        .getOptionalValue("quarkus.application.version", String.class)
                        .orElse("0"));
    }

    /**
     * Returns the tag of a container image reference, or else its shortened digest, or else an empty string. A bare
     * version such as {@code 1.2.0} is returned unchanged.
     */
    public static String tag(String reference) {
        String[] nameAndDigest = reference.strip().split("@", 2);
        String name = nameAndDigest[0];
        // The image's tag follows a colon after the last slash. An earlier colon marks a port: host:5000/ashlar:1.2.0.
        int colon = name.indexOf(':', name.lastIndexOf('/') + 1);
        if (colon >= 0) {
            return cut(name.substring(colon + 1), Limits.IDENTITY_CHARS_MAX);
        }
        if (nameAndDigest.length == 2) {
            return cut(nameAndDigest[1].substring(nameAndDigest[1].indexOf(':') + 1), DIGEST_CHARS);
        }
        return name.contains("/") ? "" : cut(name, Limits.IDENTITY_CHARS_MAX);
    }

    private static String cut(String text, int chars) {
        return text.substring(0, Math.min(chars, text.length()));
    }
}
