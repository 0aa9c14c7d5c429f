package dev.ashlar.cli.migrate;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ClientTlsTest {
    @TempDir
    private Path directory;

    private void openssl(String arguments) throws Exception {
        Process openssl = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(openssl.waitFor()).as(arguments).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "RSA, genrsa -traditional -out key 2048, BEGIN RSA PRIVATE KEY",
        "RSA, genrsa -out key 2048, BEGIN PRIVATE KEY",
        "EC, ecparam -name prime256v1 -genkey -out key, BEGIN EC PRIVATE KEY",
        "EC, ecparam -name secp384r1 -genkey -noout -out key, BEGIN EC PRIVATE KEY"
    })
    void privateKeysAreReadInTheFormsThatToolsWrite(String algorithm, String command, String form) throws Exception {
        openssl(command);
        openssl("pkey -in key -pubout -outform DER -out public");
        assertThat(directory.resolve("key")).content().contains(form);
        PublicKey publicKey = KeyFactory.getInstance(algorithm)
                .generatePublic(new X509EncodedKeySpec(Files.readAllBytes(directory.resolve("public"))));
        Signature signature = Signature.getInstance(algorithm.equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");

        signature.initSign(ClientTls.privateKey(directory.resolve("key"), publicKey));
        byte[] signed = signature.sign();

        signature.initVerify(publicKey);
        assertThat(signature.verify(signed)).isTrue();
    }

    @Test
    void filesThatCannotBeUsedAreNamed() throws Exception {
        openssl(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -passout pass:secret -subj /CN=a -keyout key -out crt");
        String certificate = directory.resolve("crt").toString();

        assertThatThrownBy(() ->
                        ClientTls.of("", certificate, directory.resolve("key").toString()))
                .hasMessageContaining("without a passphrase");
        assertThatThrownBy(() -> ClientTls.of(
                        "", certificate, directory.resolve("missing").toString()))
                .hasMessageContaining("missing");
    }
}
