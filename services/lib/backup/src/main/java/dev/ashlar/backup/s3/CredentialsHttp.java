package dev.ashlar.backup.s3;

import java.io.IOException;
import java.time.Duration;

import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * The HTTP client for requests to STS and SSO. The SDK's credential providers build their own clients, and can be given
 * another HTTP client only by the name of a class. Like them, it reads the environment of the process.
 */
public final class CredentialsHttp implements SdkHttpService, SdkHttpClient.Builder<CredentialsHttp> {
    private static final Duration STALL = Duration.ofSeconds(30);

    /** Must be called before the SDK builds its first such client. */
    static void install() {
        System.setProperty(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), CredentialsHttp.class.getName());
    }

    @Override
    public CredentialsHttp createHttpClientBuilder() {
        return this;
    }

    /** {@code ASHLAR_S3_CA_FILE} does not apply: a private S3 server may accept credentials from Amazon's STS. */
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap serviceDefaults) {
        try {
            return AwsHttp.of(new AwsSettings(System.getenv()), STALL, "AWS_CA_BUNDLE");
        } catch (IOException unusable) {
            throw SdkClientException.create(unusable.getMessage(), unusable);
        }
    }
}
