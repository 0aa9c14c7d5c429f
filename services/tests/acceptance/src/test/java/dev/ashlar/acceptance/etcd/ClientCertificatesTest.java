package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.api.TlsFiles;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/** A certificate of the clients' CA is a login for etcd's API, as the token or the user with its common name. */
@Tag("faults")
class ClientCertificatesTest {
    private static final String DONE = "revision";
    private static final String DENIED = "permission denied";
    private static final String NO_HANDSHAKE = "no handshake";

    @TempDir
    private Path directory;

    private Secrets secrets;
    private ServerProcess store;

    @Test
    void aCertificatePermitsWhatItsTokenPermits() throws Exception {
        secrets = Secrets.make(directory, "shop:write:shop/");
        try (LocalCluster cluster =
                LocalCluster.start("client-certificates", new ClusterSize(1, 1, 1), secrets.withCertificates())) {
            store = cluster.stores().getFirst();
            Optional<Path> shop = Optional.of(Secrets.certificate(secrets.clients(), "shop"));
            cluster.await("the first put", () -> put(shop, "shop/cart").contains(DONE));

            assertThat(put(shop, "other")).contains(DENIED);
            for (HttpClient.Version version : HttpClient.Version.values()) {
                assertThat(putsOnOneConnection(shop, version, "shop/cart", "other", "shop/cart"))
                        .containsExactly(200, 403, 200);
            }
            assertThat(put(Optional.empty(), "shop/cart")).contains("invalid auth token");
            for (String withoutToken : new String[] {"unknown", "peer"}) {
                assertThat(put(Optional.of(Secrets.certificate(secrets.clients(), withoutToken)), "shop/cart"))
                        .contains(DENIED);
            }
            assertThat(put(Optional.of(secrets.certs()), "shop/cart"))
                    .as("the certificate of the stores")
                    .isEqualTo(NO_HANDSHAKE);
            assertThat(TlsFiles.isAcceptedByPeerPort(store.ports().peer(), TlsFiles.context(secrets.certs(), shop)))
                    .isFalse();

            Path next = directory.resolve("next");
            Optional<Path> renewed = Optional.of(Secrets.certificate(next, "shop"));
            assertThat(put(renewed, "shop/cart")).isEqualTo(NO_HANDSHAKE);
            believe(next);
            cluster.await("the new authority", () -> put(renewed, "shop/cart").contains(DONE));
            assertThat(put(shop, "shop/cart")).isEqualTo(NO_HANDSHAKE);

            store.kill();
            believe(secrets.certs());
            store.start();
            assertThat(store.awaitExit(60)).isPositive();
            assertThat(store.logContains("Use a separate CA for clients")).isTrue();
        }
    }

    /** The calls with which Kamaji sets up and removes a tenant. Each goes to another store than the one before. */
    @Test
    void withoutTokensACertificateNamesOneOfEtcdsUsers() throws Exception {
        secrets = new Secrets(directory, Map.of());
        try (LocalCluster cluster =
                LocalCluster.start("certified-users", new ClusterSize(3, 1, 1), secrets.withCertificates(false))) {
            Optional<Path> root = Optional.of(secrets.clients().resolve("root"));
            Optional<Path> shop = Optional.of(Secrets.certificate(secrets.clients(), "shop"));
            for (ServerProcess each : cluster.stores()) {
                store = each;
                cluster.await("the first put", () -> put(root, "first").contains(DONE));
            }
            String[][] setup = {
                {"user/add", "{'name':'root','options':{'no_password':true}}"},
                {"role/add", "{'name':'root'}"},
                {"user/grant", "{'user':'root','role':'root'}"},
                {"enable", "{}"},
                {"role/add", "{'name':'shop'}"},
                {"role/grant", "{'name':'shop','perm':{'permType':'READWRITE','key':'c2hvcC8=','range_end':'c2hvcDA='}}"
                },
                {"user/add", "{'name':'shop','options':{'no_password':true}}"},
                {"user/grant", "{'user':'shop','role':'shop'}"}
            };
            for (int i = 0; i < setup.length; i++) {
                store = cluster.stores().get(i % 3);
                assertThat(call(root, "auth/" + setup[i][0], setup[i][1]))
                        .as(setup[i][0])
                        .contains("header");
            }

            for (ServerProcess each : cluster.stores()) {
                store = each;
                assertThat(put(shop, "shop/cart")).contains(DONE);
                assertThat(call(shop, "kv/range", "{'key':'" + base64("shop/cart") + "'}"))
                        .contains("kvs");
                assertThat(call(shop, "kv/range", "{'key':'" + base64("first") + "','serializable':true}"))
                        .contains(DENIED);
                assertThat(put(shop, "other")).contains(DENIED);
            }
            assertThat(call(shop, "auth/user/list", "{}")).contains(DENIED);
            assertThat(put(Optional.empty(), "shop/cart")).contains("user name is empty");
            assertThat(call(Optional.empty(), "auth/authenticate", "{'name':'shop','password':''}"))
                    .contains("authentication failed");

            assertThat(call(root, "auth/user/delete", "{'name':'shop'}")).contains("header");
            assertThat(put(shop, "shop/cart")).contains(DENIED, "no user 'shop'");
        }
    }

    private void believe(Path authority) throws IOException {
        Path copy = Files.copy(authority.resolve("ca.crt"), directory.resolve("copy"));
        Files.move(copy, secrets.clients().resolve("ca.crt"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The answer to a put on a new connection. */
    private String put(Optional<Path> certificate, String key) {
        return call(certificate, "kv/put", "{'key':'" + base64(key) + "'}");
    }

    private List<Integer> putsOnOneConnection(Optional<Path> certificate, HttpClient.Version version, String... keys)
            throws Exception {
        List<Integer> statuses = new ArrayList<>();
        try (HttpClient client = TlsFiles.client(TlsFiles.context(secrets.certs(), certificate))) {
            for (String key : keys) {
                var response = client.send(
                        request("kv/put", "{'key':'" + base64(key) + "'}")
                                .version(version)
                                .build(),
                        BodyHandlers.ofString());
                assertThat(response.version()).isEqualTo(version);
                statuses.add(response.statusCode());
            }
        }
        return statuses;
    }

    private HttpRequest.Builder request(String path, String json) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + store.etcdPort() + "/v3/" + path))
                .POST(BodyPublishers.ofString(json.replace('\'', '"')));
    }

    private String call(Optional<Path> certificate, String path, String json) {
        try (HttpClient client = TlsFiles.client(TlsFiles.context(secrets.certs(), certificate))) {
            return client.send(request(path, json).build(), BodyHandlers.ofString())
                    .body();
        } catch (IOException refused) {
            return NO_HANDSHAKE;
        } catch (GeneralSecurityException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
