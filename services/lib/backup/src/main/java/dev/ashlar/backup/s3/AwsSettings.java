package dev.ashlar.backup.s3;

import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/** The settings of the AWS CLI that the SDK does not apply in the same way. A variable takes precedence over the profile. */
final class AwsSettings {
    private final Map<String, String> environment;
    private final ProfileFile profiles = ProfileFile.defaultProfileFile();

    AwsSettings(Map<String, String> environment) {
        this.environment = environment;
    }

    /** The first variable that is set. A value from a Secret often ends with a line break, which is removed. */
    Optional<String> variable(String... names) {
        return Arrays.stream(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    /** The first variable that is set, or else a property of the profile. A nested property has a name like {@code s3.x}. */
    Optional<String> setting(String property, String... variables) {
        return variable(variables).or(() -> profiles.profile(profile()).flatMap(own -> property(own, property)));
    }

    String profile() {
        return variable("AWS_PROFILE", "AWS_DEFAULT_PROFILE").orElse("default");
    }

    /** The URL of a server other than Amazon's. */
    Optional<URI> endpoint() throws IOException {
        if (setting("ignore_configured_endpoint_urls", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
                .map(Boolean::parseBoolean)
                .orElse(false)) {
            return Optional.empty();
        }
        Optional<String> text = variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .or(() -> setting("services")
                        .flatMap(name -> profiles.getSection("services", name))
                        .flatMap(services -> property(services, "s3.endpoint_url")))
                .or(() -> setting("endpoint_url"));
        if (text.isPresent() && S3Location.url(text.get()).isEmpty()) {
            throw new IOException(
                    "AWS_ENDPOINT_URL or the profile's endpoint_url is not a URL such as https://s3.example.com: "
                            + text.get());
        }
        return text.flatMap(S3Location::url);
    }

    /** Whether the bucket is named in the path rather than in the host name. */
    boolean usesPathStyle(boolean hasEndpoint) throws IOException {
        String style = setting("s3.addressing_style").orElse("auto");
        return switch (style) {
            case "auto" -> hasEndpoint;
            case "path" -> true;
            case "virtual" -> false;
            default ->
                throw new IOException("addressing_style of the AWS profile " + profile()
                        + " must be auto, path or virtual: " + style);
        };
    }

    Optional<Integer> attempts() throws IOException {
        Optional<String> text = setting("max_attempts", "AWS_MAX_ATTEMPTS");
        if (text.isPresent() && !text.get().matches("[1-9]\\d{0,8}")) {
            throw new IOException(
                    "AWS_MAX_ATTEMPTS or the profile's max_attempts is not a positive number: " + text.get());
        }
        return text.map(Integer::valueOf);
    }

    private static Optional<String> property(Profile section, String name) {
        return section.property(name).filter(value -> !value.isBlank());
    }
}
