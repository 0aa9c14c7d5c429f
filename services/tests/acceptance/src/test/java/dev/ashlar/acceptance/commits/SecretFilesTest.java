package dev.ashlar.acceptance.commits;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Secrets that the commands of docs/operations/security.md write never get into a commit. */
class SecretFilesTest {
    private static final Path ROOT = Programs.ROOT;

    @TempDir
    Path checkout;

    /**
     * Regression: the documented commands wrote an administrator's token to a place where {@code git add -A} adds it.
     */
    @Test
    void theDocumentedCommandsWriteIntoTheFolderOfTheInstall() throws Exception {
        List<String> folders = Pattern.compile("gitops/\\S+/make-(?:tokens|certificates)(?: --\\w+)? (\\S+)")
                .matcher(Files.readString(ROOT.resolve("docs/operations/security.md")))
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
        assertThat(folders).containsExactly("~/ashlar-secrets/ashlar");
    }

    @Test
    void gitIgnoresTheUsualFoldersOfSecretsInACheckout() throws Exception {
        Files.copy(ROOT.resolve(".gitignore"), checkout.resolve(".gitignore"));
        for (String folder : List.of("secret", "certs")) {
            Files.writeString(Files.createDirectory(checkout.resolve(folder)).resolve("ca.key"), "secret");
        }
        run("git", "init", "-q");
        assertThat(run("git", "status", "--porcelain")).isEqualTo("?? .gitignore\n");
    }

    /** Regression: {@code make-tokens} failed on macOS, which has no {@code sha256sum}. */
    @Test
    void tokensAreMadeWithoutSha256sumToo() throws Exception {
        Path missing = Files.createDirectory(checkout.resolve("programs")).resolve("sha256sum");
        Files.writeString(missing, "#!/bin/sh\nexit 127\n");
        assertThat(missing.toFile().setExecutable(true)).isTrue();
        run(ROOT.resolve("gitops/components/auth/make-tokens").toString(), "--offline", "secret");
        byte[] token = Files.readAllBytes(checkout.resolve("secret/backup-token"));
        assertThat(Files.readString(checkout.resolve("secret/tokens.json")))
                .contains(HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256").digest(token)));
    }

    private String run(String... command) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(checkout.toFile()).redirectErrorStream(true);
        builder.environment()
                .merge("PATH", checkout.resolve("programs").toString(), (path, first) -> first + ":" + path);
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
        return text;
    }
}
