package dev.ashlar.measure.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A CA, and one certificate for all servers on loopback, in the files that {@code ASHLAR_TLS_DIR} has. */
public final class BenchCertificates {
    private static final String NEW_KEY = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes";

    private BenchCertificates() {}

    /** Writes {@code ca.crt}, {@code tls.crt} and {@code tls.key}, and returns the absolute path of their directory. */
    public static Path create(Path directory) throws IOException, InterruptedException {
        String script = NEW_KEY + " -keyout ca.key -out ca.crt -subj /CN=bench && "
                + NEW_KEY + " -keyout tls.key -out tls.crt -subj /CN=ashlar -CA ca.crt -CAkey ca.key"
                + " -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth"
                + " -addext subjectAltName=IP:127.0.0.1,DNS:localhost";
        Process openssl = new ProcessBuilder("sh", "-c", script)
                .directory(Files.createDirectories(directory).toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (openssl.waitFor() != 0) {
            throw new IOException(
                    "cannot make certificates, so TLS was not measured. Install OpenSSL 3, or set BENCH_TRANSPORTS=plain: "
                            + output);
        }
        return directory.toAbsolutePath();
    }
}
