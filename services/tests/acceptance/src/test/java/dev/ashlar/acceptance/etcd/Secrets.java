package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

import dev.ashlar.acceptance.api.TlsFiles;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tokens and certificates of a cluster with etcd's API, made by the commands of the manual.
 *
 * @param tokens texts of the tokens by their names; {@code root} is an administrator
 */
public record Secrets(Path directory, Map<String, String> tokens) {
    /** @param wanted arguments of {@code make-tokens} */
    public static Secrets make(Path directory, String... wanted) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--offline", directory.toString(), "root:admin"));
        arguments.addAll(List.of(wanted));
        return new Secrets(directory, makeTokens(arguments));
    }

    /** Replaces tokens in the file of the running cluster, and returns the new texts by their names. */
    public Map<String, String> rotate(String... names) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("--offline", "--rotate", directory.toString()));
        arguments.addAll(List.of(names));
        return makeTokens(arguments);
    }

    private static Map<String, String> makeTokens(List<String> arguments) throws IOException, InterruptedException {
        return run("auth/make-tokens", arguments)
                .lines()
                .map(line -> line.split(": "))
                .collect(Collectors.toMap(words -> words[0], words -> words[1]));
    }

    /** Directory with the cluster's authority and certificate. */
    public Path certs() {
        return directory.resolve("certs");
    }

    /** Directory that declares keyspaces, if it exists when the cluster starts. */
    public Path keyspaces() {
        return directory.resolve("keyspaces");
    }

    /** Directory with the authority of clients. */
    public Path clients() {
        return directory.resolve("clients");
    }

    /** Makes the certificate of a client, and the authority unless it is there. Returns the certificate's directory. */
    public static Path certificate(Path authority, String name) throws IOException, InterruptedException {
        run("etcd/client-certificates/make-certificate", List.of(authority.toString(), name));
        return authority.resolve(name);
    }

    /** Settings with tokens and plain HTTP. */
    public Settings withTokens() {
        return settings(Settings.DEFAULT);
    }

    /** Settings with tokens, TLS, and the certificates of clients as logins. Makes the authorities. */
    public Settings withCertificates() throws Exception {
        return withCertificates(true);
    }

    /** Without tokens, certificates name etcd's own users. */
    Settings withCertificates(boolean withTokens) throws Exception {
        TlsFiles.makeCertificates(certs());
        certificate(clients(), "root");
        Settings tls = TlsFiles.settings(certs(), TlsFiles.context(certs(), Optional.empty()));
        Settings secure = withTokens ? settings(tls) : new Wrapped(tls, EtcdCluster.SETTINGS, "");
        return new Wrapped(
                secure,
                (name, environment) -> {
                    if (name.startsWith("store-")) {
                        environment.put(
                                "ASHLAR_ETCD_CLIENT_CA_FILE",
                                clients().resolve("ca.crt").toString());
                    }
                },
                secure.token());
    }

    private Settings settings(Settings transport) {
        return new Wrapped(
                transport,
                (name, environment) -> {
                    EtcdCluster.SETTINGS.apply(name, environment);
                    if (name.startsWith("store-") && Files.exists(keyspaces())) {
                        environment.put("ASHLAR_KEYSPACES_DIR", keyspaces().toString());
                    }
                    environment.put(
                            "ASHLAR_AUTH_TOKENS_FILE",
                            directory.resolve("tokens.json").toString());
                    environment.put(
                            "ASHLAR_AUTH_PEER_TOKEN_FILE",
                            directory.resolve("peer-token").toString());
                },
                tokens.get("root"));
    }

    private record Wrapped(Settings inner, Settings more, String token) implements Settings {
        @Override
        public void apply(String name, Map<String, String> environment) {
            inner.apply(name, environment);
            more.apply(name, environment);
        }

        @Override
        public Optional<SSLContext> trust() {
            return inner.trust();
        }
    }

    /** Runs a script of a component. Returns its standard error, where it tells what it has made. */
    private static String run(String script, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(arguments);
        command.addFirst(
                LocalCluster.home().resolve("gitops/components").resolve(script).toString());
        Process process = new ProcessBuilder(command).start();
        String made = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(made).isZero();
        return made;
    }
}
