package dev.ashlar.backup.s3;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManager;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Tls;

/** Builds a client of the AWS SDK from environment variables. */
final class S3Clients {
    private static final int ATTEMPTS = 6;
    private static final int TEMPORARY_REDIRECT = 307;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private S3Clients() {}

    /** @param stall how long a response may send nothing before its request is retried */
    static S3Client of(S3Location location, Map<String, String> environment, Duration stall) throws IOException {
        Optional<URI> server = location.server().isPresent() ? location.server() : server(environment);
        S3ClientBuilder client = S3Client.builder()
                .region(Region.of(
                        first(environment, "AWS_REGION", "AWS_DEFAULT_REGION").orElse("us-east-1")))
                .credentialsProvider(credentials(environment))
                .httpClientBuilder(http(server.map(URI::getScheme).orElse("https"), environment, stall))
                // Parts carry Content-MD5, which satisfies Object Lock. Many S3-compatible servers reject the SDK's
                // default, a checksum in the trailer of a chunked body. A backup verifies itself when it is read.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(all -> all.retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                        .maxAttempts(ATTEMPTS)
                        .retryOnException(S3Clients::isTemporaryRedirect)
                        .build()));
        return server.isPresent()
                ? client.endpointOverride(server.get()).forcePathStyle(true).build()
                : client.crossRegionAccessEnabled(true).build();
    }

    /** S3 responds so while the address of a new bucket spreads. The SDK follows it only to another region of Amazon's. */
    private static boolean isTemporaryRedirect(Throwable failure) {
        return failure instanceof S3Exception refused && refused.statusCode() == TEMPORARY_REDIRECT;
    }

    private static Optional<URI> server(Map<String, String> environment) throws IOException {
        Optional<String> text = first(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        if (text.isPresent() && S3Location.url(text.get()).isEmpty()) {
            throw new IOException("AWS_ENDPOINT_URL is not a URL such as https://s3.example.com: " + text.get());
        }
        return text.flatMap(S3Location::url);
    }

    /** A fixed key if there is one; otherwise the SDK's chain: web identity, profile, container, instance. */
    private static AwsCredentialsProvider credentials(Map<String, String> environment) throws IOException {
        Optional<String> id = first(environment, "AWS_ACCESS_KEY_ID");
        Optional<String> secret = first(environment, "AWS_SECRET_ACCESS_KEY");
        Optional<String> token = first(environment, "AWS_SESSION_TOKEN");
        if (id.isPresent() != secret.isPresent()) {
            throw new IOException("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither");
        }
        if (id.isEmpty()) {
            return DefaultCredentialsProvider.builder().build();
        }
        return StaticCredentialsProvider.create(
                token.isPresent()
                        ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
                        : AwsBasicCredentials.create(id.get(), secret.get()));
    }

    private static UrlConnectionHttpClient.Builder http(String scheme, Map<String, String> environment, Duration stall)
            throws IOException {
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(stall)
                // The scheme chooses between HTTPS_PROXY and HTTP_PROXY.
                .proxyConfiguration(proxy -> proxy.scheme(scheme));
        Optional<String> caFile = first(environment, "ASHLAR_S3_CA_FILE");
        if (caFile.isPresent()) {
            try {
                TrustManager[] trust = Tls.trustManagers(caFile.get());
                http.tlsTrustManagersProvider(() -> trust);
            } catch (AshlarException unusable) {
                throw new IOException("ASHLAR_S3_CA_FILE: " + unusable.detail(), unusable);
            }
        }
        return http;
    }

    /** The first variable that is set. A value from a Secret often ends with a line break, which is removed. */
    private static Optional<String> first(Map<String, String> environment, String... names) {
        return Arrays.stream(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
