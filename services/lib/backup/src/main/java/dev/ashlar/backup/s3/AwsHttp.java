package dev.ashlar.backup.s3;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.TrustManager;

import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Tls;

/**
 * The SDK's HTTP client with the CA and the proxies of the AWS CLI. By itself the SDK takes one proxy for both schemes, and
 * matches {@code NO_PROXY} only against whole host names and patterns with {@code *}.
 */
record AwsHttp(NoProxy noProxy, SdkHttpClient direct, SdkHttpClient httpProxy, SdkHttpClient httpsProxy)
        implements SdkHttpClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /**
     * @param stall how long a response may send nothing
     * @param caVariables the variables that can name the CA, by precedence
     */
    static AwsHttp of(AwsSettings settings, Duration stall, String... caVariables) throws IOException {
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(stall);
        Optional<String> caFile = settings.setting("ca_bundle", caVariables);
        if (caFile.isPresent()) {
            try {
                TrustManager[] trust = Tls.trustManagers(caFile.get());
                http.tlsTrustManagersProvider(() -> trust);
            } catch (AshlarException unusable) {
                throw new IOException(
                        String.join(", ", caVariables) + " or the profile's ca_bundle: " + unusable.detail(), unusable);
            }
        }
        return new AwsHttp(
                new NoProxy(settings.variable("no_proxy", "NO_PROXY").orElse("")),
                http.proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false))
                        .build(),
                http.proxyConfiguration(proxy -> proxy.scheme("http")).build(),
                http.proxyConfiguration(proxy -> proxy.scheme("https")).build());
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        SdkHttpRequest target = request.httpRequest();
        SdkHttpClient proxied = target.protocol().equals("https") ? httpsProxy : httpProxy;
        return (noProxy.includes(target.host()) ? direct : proxied).prepareRequest(withPath(request));
    }

    /** A list of a virtual-hosted bucket has no path, and a proxy would get {@code http://HOST?QUERY}. The signature covers "/". */
    private static HttpExecuteRequest withPath(HttpExecuteRequest request) {
        return request.httpRequest().encodedPath().isEmpty()
                ? HttpExecuteRequest.builder()
                        .request(request.httpRequest().toBuilder()
                                .encodedPath("/")
                                .build())
                        .contentStreamProvider(request.contentStreamProvider().orElse(null))
                        .build()
                : request;
    }

    @Override
    public void close() {
        direct.close();
        httpProxy.close();
        httpsProxy.close();
    }
}
