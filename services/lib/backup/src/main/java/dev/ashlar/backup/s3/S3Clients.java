package dev.ashlar.backup.s3;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Builds a client of the AWS SDK from environment variables and the AWS profile. */
final class S3Clients {
    private S3Clients() {}

    /** @param stall how long a response may send nothing before its request is retried */
    static S3Client of(S3Location location, AwsSettings settings, Duration stall, Retries retries) throws IOException {
        Optional<URI> server = location.server().isPresent() ? location.server() : settings.endpoint();
        S3ClientBuilder client = S3Client.builder()
                .region(Region.of(settings.setting("region", "AWS_REGION", "AWS_DEFAULT_REGION")
                        .orElse("us-east-1")))
                .credentialsProvider(credentials(settings))
                .forcePathStyle(settings.usesPathStyle(server.isPresent()))
                .httpClient(AwsHttp.of(settings, stall, "ASHLAR_S3_CA_FILE", "AWS_CA_BUNDLE"))
                // Parts carry Content-MD5, which satisfies Object Lock. Many S3-compatible servers reject the SDK's
                // default, a checksum in the trailer of a chunked body. A backup verifies itself when it is read.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(all -> all.defaultProfileName(settings.profile())
                        .addExecutionInterceptor(new RetryableBodies())
                        .retryStrategy(retries.strategy()));
        return server.isPresent()
                ? client.endpointOverride(server.get()).build()
                : client.crossRegionAccessEnabled(true).build();
    }

    /** A fixed key if there is one; otherwise the SDK's chain: web identity, profile, container, instance. */
    private static AwsCredentialsProvider credentials(AwsSettings settings) throws IOException {
        Optional<String> id = settings.variable("AWS_ACCESS_KEY_ID");
        Optional<String> secret = settings.variable("AWS_SECRET_ACCESS_KEY");
        Optional<String> token = settings.variable("AWS_SESSION_TOKEN");
        if (id.isPresent() != secret.isPresent()) {
            throw new IOException("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither");
        }
        if (id.isEmpty()) {
            CredentialsHttp.install();
            return DefaultCredentialsProvider.builder()
                    .profileName(settings.profile())
                    .build();
        }
        return StaticCredentialsProvider.create(
                token.isPresent()
                        ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
                        : AwsBasicCredentials.create(id.get(), secret.get()));
    }
}
