package dev.ashlar.client.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

class TlsTest {
    private static final char[] PASSWORD = "unused".toCharArray();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"-3d, true, has expired", "+3d, true, is not valid yet", "-1d, false, is from a CA that is not trusted"
    })
    @Tag("slow")
    void onlyAnUnknownCaIsBlamed(String start, boolean knowsCa, String reason) throws Exception {
        keytool("-genkeypair -keyalg EC -alias ca -dname CN=ca -ext bc:c -startdate -9d");
        keytool("-exportcert -alias ca -rfc -file ca.crt");
        keytool("-genkeypair -keyalg EC -alias server -dname CN=localhost -signer ca -validity 2 -startdate " + start);
        Optional<SSLContext> trust = Optional.of(
                        Tls.trusting(directory.resolve("ca.crt").toString()))
                .filter(ca -> knowsCa);
        HttpsServer server = serve();
        try {
            URI address = URI.create("https://localhost:" + server.getAddress().getPort());

            IOException failure = catchThrowableOfType(IOException.class, () -> Tls.client(trust)
                    .build()
                    .send(HttpRequest.newBuilder(address).build(), BodyHandlers.discarding()));

            assertThat(Tls.reason(failure).orElseThrow()).contains("its certificate " + reason);
            assertThat(Tls.untrusted(failure)).isEqualTo(!knowsCa);
        } finally {
            server.stop(0);
        }
    }

    private void keytool(String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of((arguments + " -keystore keys -storepass " + new String(PASSWORD)).split(" ", -1)));
        Process keytool = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
    }

    private HttpsServer serve() throws Exception {
        KeyStore keys = KeyStore.getInstance(directory.resolve("keys").toFile(), PASSWORD);
        keys.deleteEntry("ca");
        KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
        managers.init(keys, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.start();
        return server;
    }
}
