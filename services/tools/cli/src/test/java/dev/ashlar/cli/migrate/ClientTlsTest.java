package dev.ashlar.cli.migrate;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;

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
        "EC, ecparam -name secp384r1 -genkey -noout -out key, BEGIN EC PRIVATE KEY",
        "EC, genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521 -out key, BEGIN PRIVATE KEY",
        "EdDSA, genpkey -algorithm ed25519 -out key, BEGIN PRIVATE KEY"
    })
    void privateKeysAreReadInTheFormsThatToolsWrite(String algorithm, String command, String form) throws Exception {
        openssl(command);
        openssl("pkey -in key -pubout -outform DER -out public");
        assertThat(directory.resolve("key")).content().contains(form);

        assertThatTheKeySigns(algorithm);
    }

    @Test
    void aKeyIsFoundWhateverSurroundsIt() throws Exception {
        openssl("ecparam -name prime256v1 -genkey -noout -out plain");
        openssl("ec -in plain -no_public -out key");
        openssl("pkey -in plain -pubout -outform DER -out public");
        openssl("req -x509 -key plain -subj /CN=a -out crt");
        openssl("genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out dh");
        String key = Files.readString(directory.resolve("key"));
        String others = Files.readString(directory.resolve("crt")) + Files.readString(directory.resolve("dh"));

        for (String text : List.of(
                others + "Bag Attributes: none\n" + key + others,
                "\uFEFF" + key.replace("\n", "\r\n"),
                key.indent(4),
                key.replace('\n', ' '))) {
            Files.writeString(directory.resolve("key"), text);

            assertThatTheKeySigns("EC");
        }
    }

    private void assertThatTheKeySigns(String algorithm) throws Exception {
        PublicKey publicKey = KeyFactory.getInstance(algorithm)
                .generatePublic(new X509EncodedKeySpec(Files.readAllBytes(directory.resolve("public"))));
        Signature signature = Signature.getInstance(
                switch (algorithm) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> algorithm;
                });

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

        openssl("ec -in key -passin pass:secret -aes128 -passout pass:secret -out sec1");
        assertThatThrownBy(() ->
                        ClientTls.of("", certificate, directory.resolve("sec1").toString()))
                .hasMessageContaining("without a passphrase");
        Path cut = Files.writeString(
                directory.resolve("cut"), "-----BEGIN PRIVATE KEY-----\nMIGH\n-----END PRIVATE KEY-----\n");
        assertThatThrownBy(() -> ClientTls.of("", certificate, cut.toString()))
                .hasMessageContaining(cut + " holds a malformed private key");
    }
}
