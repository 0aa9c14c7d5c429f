package dev.ashlar.access.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;

import io.vertx.core.http.HttpServerOptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Files of the shipped script. */
@Tag("slow")
class PemTest {
    @TempDir
    private Path directory;

    @TempDir
    private Path other;

    @BeforeEach
    void make() throws Exception {
        make(directory, "");
        make(other, "");
    }

    @Test
    void eachAuthorityOfTheFileIsBelieved() throws Exception {
        assertThat(Pem.read(directory).trust().getAcceptedIssuers()).hasSize(1);

        make(directory, "1");

        assertThat(Pem.read(directory).trust().getAcceptedIssuers()).hasSize(2);
    }

    @Test
    void theApiRunsHandshakesOffTheEventLoop() {
        HttpServerOptions options = new HttpServerOptions();

        try (Certificates certificates = Certificates.open(directory)) {
            certificates.serveApi(options);
        }

        assertThat(new HttpServerOptions(options).getSslEngineOptions().getUseWorkerThread())
                .isTrue();
    }

    /** Files that are being replaced one after the other do not fit for a moment. */
    @Test
    void keyOfAnotherCertificateIsRefused() throws Exception {
        assertThat(Pem.read(directory).keys().getServerAliases("EC", null)).hasSize(1);

        Files.copy(other.resolve("tls.key"), directory.resolve("tls.key"), StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(() -> Pem.read(directory).keys()).hasMessageContaining("tls.key is not the key of tls.crt");
    }

    @Test
    void fileThatIsNoPemIsRefused() throws IOException {
        Files.write(directory.resolve("ca.crt"), "nothing".getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> Pem.read(directory).trust())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("ca.crt");
    }

    @Test
    void expiriesAreThoseOfTheFilesInUse() throws Exception {
        Pem pem = Pem.read(directory);
        X509Certificate ca = pem.trust().getAcceptedIssuers()[0];
        X509Certificate own = pem.keys().getCertificateChain(pem.keys().getServerAliases("EC", null)[0])[0];

        try (Certificates certificates = Certificates.open(directory)) {
            assertThat(certificates.caExpiry())
                    .isEqualTo((double) ca.getNotAfter().toInstant().getEpochSecond());
            assertThat(certificates.certificateExpiry())
                    .isEqualTo((double) own.getNotAfter().toInstant().getEpochSecond());
        }
    }

    private static void make(Path to, String rotate) throws Exception {
        ProcessBuilder script = new ProcessBuilder(
                "bash", "../../../gitops/components/tls/make-certificates", "--offline", to.toString(), "localhost");
        script.environment().put("ROTATE", rotate);
        assertThat(script.inheritIO().start().waitFor()).isZero();
    }
}
