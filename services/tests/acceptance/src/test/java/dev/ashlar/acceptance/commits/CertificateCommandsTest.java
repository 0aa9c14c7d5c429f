package dev.ashlar.acceptance.commits;

import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code make-certificates} keeps the CA of the cluster's Secret, unless it is told to replace it. */
class CertificateCommandsTest {
    private static final String SECRET = "cluster/ashlar-tls/";
    private static final String ROTATE = "ROTATE=1 make-certificates ";

    private SecretStore store;
    private String authority;

    @BeforeEach
    void firstInstallation(@TempDir Path directory) throws Exception {
        store = SecretStore.create(directory);
        store.ok("make-certificates saved kv.example.org 10.0.0.1 | sh && cp -R saved old");
        authority = store.read(SECRET + "ca.crt");
    }

    @Test
    void aRenewalKeepsTheAuthorityAndTheNames() throws Exception {
        String certificate = store.read(SECRET + "tls.crt");

        store.ok("make-certificates saved | sh");

        assertThat(store.read(SECRET + "tls.crt")).isNotEqualTo(certificate);
        assertThat(store.read(SECRET + "ca.crt")).isEqualTo(authority);
        assertVerified("-verify_hostname kv.example.org -verify_ip 10.0.0.1");
        assertVerified("-verify_hostname store-0.store-headless.ashlar.svc.cluster.local");
    }

    /** Regression: a name for clients outside the cluster replaced the names by which the pods reach each other. */
    @Test
    void givenNamesReplaceEarlierOnesButNotThoseOfTheServices() throws Exception {
        store.ok("make-certificates saved '*.ashlar.example.com' | sh");

        assertVerified("-verify_hostname team-a.ashlar.example.com");
        assertVerified("-verify_hostname store-0.store-headless.ashlar.svc.cluster.local");
        assertThat(store.ok("openssl x509 -noout -text -in " + SECRET + "tls.crt"))
                .doesNotContain("kv.example.org");
    }

    /** Regression: a renewal in another folder replaced the CA. */
    @Test
    void aFolderWithoutTheKeyOfTheAuthorityIsRefused() throws Exception {
        store.ok("make-certificates --offline foreign && cp -R foreign foreign-before");

        assertThat(store.refused("make-certificates empty | sh")).contains("lacks the key");
        assertThat(store.refused("make-certificates foreign | sh")).contains("lacks the key");
        assertThat(store.refused(ROTATE + "foreign | sh")).contains("lacks the key");

        store.ok("diff -r foreign foreign-before && [ ! -e empty ]");
    }

    @Test
    void theKeyThatTheChartHasSavedRenewsInAnyFolderUntilItsAuthorityIsReplaced() throws Exception {
        store.ok("mkdir cluster/ashlar-authority && cp saved/ca.key cluster/ashlar-authority/tls.key");

        store.ok("make-certificates empty | sh");

        assertThat(store.read(SECRET + "ca.crt")).isEqualTo(authority);
        assertVerified("");
        store.ok("for step in 1 2 3; do " + ROTATE + "empty | sh || exit; done; [ ! -e cluster/ashlar-authority ]");
    }

    @Test
    void eachStepOfAReplacementIsRepeatedUntilItReachesTheSecret() throws Exception {
        for (int step = 1; step <= 3; step++) {
            assertThat(store.ok(ROTATE + "saved > /dev/null")).contains("step " + step);
            assertThat(store.ok(ROTATE + "saved | sh")).contains("step " + step);

            assertVerified("");
            assertThat(store.read(SECRET + "ca.crt").contains(authority)).isEqualTo(step < 3);
        }
        store.ok("make-certificates saved | sh");
        assertVerified("");
    }

    @Test
    void anOutdatedFolderNeitherContinuesNorUndoesAReplacement() throws Exception {
        store.ok(ROTATE + "saved | sh");
        String both = store.read(SECRET + "ca.crt");

        assertThat(store.refused(ROTATE + "old | sh")).contains("has not begun");
        store.ok("make-certificates old | sh");
        assertThat(store.read(SECRET + "ca.crt")).isEqualTo(both);

        store.ok(ROTATE + "saved | sh && " + ROTATE + "saved | sh");
        assertThat(store.refused("make-certificates old | sh")).contains("lacks the key");
    }

    @Test
    void anAuthorityWhoseKeyIsLostCanBeReplaced() throws Exception {
        store.ok("for step in 1 2 3; do " + ROTATE + "empty | sh || exit; done; make-certificates empty | sh");

        assertThat(store.read(SECRET + "ca.crt")).doesNotContain(authority);
        assertVerified("-verify_hostname kv.example.org");
    }

    @Test
    void aChangeFailsIfAnotherOneCameAfterItsRead() throws Exception {
        store.ok("make-certificates old > late && " + ROTATE + "saved | sh");

        assertThat(store.refused("sh late")).contains("was not updated");
    }

    @Test
    void theSecretOfCertManagerIsLeftToIt() throws Exception {
        store.ok("printf ashlar-tls > " + SECRET + "certificate-name");

        assertThat(store.refused("make-certificates saved | sh")).contains("cert-manager renews");
    }

    private void assertVerified(String options) throws Exception {
        assertThat(store.ok("cd " + SECRET + " && openssl verify -CAfile ca.crt " + options + " tls.crt"))
                .contains("OK");
        store.ok("cd " + SECRET
                + " && cmp <(openssl x509 -pubkey -noout -in tls.crt) <(openssl pkey -pubout -in tls.key)");
    }
}
