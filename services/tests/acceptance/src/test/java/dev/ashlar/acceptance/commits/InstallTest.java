package dev.ashlar.acceptance.commits;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code rollout install} until the pods start, with a stand-in for kubectl. The drill life-install has the rest. */
class InstallTest {
    /** Each object is a file in the folder {@code cluster}, with the text that a {@code get} prints. */
    private static final String KUBECTL = """
            [[ $1 != kustomize && $2 != --local ]] || exec kubectl "$@"
            [ "$1" != -n ] || shift 2
            cd "${0%/*}/cluster"
            case "$*" in
              config*) echo first ;;
              get*) [ ! -e "${2##*/}" ] || cat "${2##*/}" ;;
              patch*--dry-run*) echo current ;;
              patch*) cp "$5" ../patch.yaml; echo current > argocd-cm; echo patch >> ../changes ;;
              apply*) echo apply >> ../changes ;;
              'create secret'*)
                for word; do [[ $word != --from-* ]] || cat "${word#*=}" || exit; done > "$4"
                echo "$4" >> ../changes ;;
              *) exit 1 ;;
            esac
            """;

    private static final String INSTALL =
            " HOME=\"${PWD%/*}/my home\" KUBECTL=\"bash ${PWD%/*}/kubectl\" OVERLAY=kv bin/rollout install ";
    private static final String OPTIONS = "--yes --s3-env ../s3.env ";
    private static final String SAVED = "../my home/ashlar-secrets/ashlar";

    private Installation user;
    private Path changes;

    @BeforeEach
    void pushAnOverlay(@TempDir Path directory) throws Exception {
        user = Installation.create(directory);
        user.given("""
                gitops/production/make-overlay kv r --s3 &&
                git add kv && git commit -q -m Install && git push -q origin main""");
        Files.createDirectory(directory.resolve("cluster"));
        Files.writeString(directory.resolve("kubectl"), KUBECTL);
        Files.writeString(directory.resolve("s3.env"), "ASHLAR_S3_URL=s3://b/p \r\nAWS_SECRET_ACCESS_KEY=a+/$b=\r\n");
        changes = Files.createFile(directory.resolve("changes"));
    }

    @Test
    void createsWhatIsMissingAndOnlyOnce() throws Exception {
        String first = user.run(INSTALL + OPTIONS);
        user.run(INSTALL);

        assertThat(changes).hasContent("patch\napply\nashlar-auth\nashlar-s3\nashlar-tls\napply");
        assertThat(user.file("../cluster/ashlar-s3"))
                .content()
                .isEqualTo("ASHLAR_S3_URL=s3://b/p\nAWS_SECRET_ACCESS_KEY=a+/$b=\n");
        assertThat(first).doesNotContain(Files.readString(user.file(SAVED + "/admin-token")), "a+/$b=");
        assertThat(Files.getPosixFilePermissions(user.file(SAVED + "/admin-token")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aStoppedOverlayGetsItsSavedSecretsAndIsLeftForTheRestore() throws Exception {
        user.run(INSTALL + OPTIONS);
        user.run("mv ../cluster ../lost && mkdir ../cluster && OVERLAY=kv bin/rollout switch stopped");

        String said = user.run("WAIT=60" + INSTALL + OPTIONS + "--secrets '" + SAVED + "'");

        assertThat(said).contains("using these tokens", "\nadmin ").endsWith("bin/rollout restore latest");
        assertThat(user.run("diff -r ../lost ../cluster")).isEmpty();
    }

    @Test
    void aListedRestoreGetsNoKeyAndNoBackup() throws Exception {
        user.run("OVERLAY=kv bin/rollout switch recovery");

        String said = user.run("WAIT=60" + INSTALL + OPTIONS + "--secrets ../new");

        assertThat(said).contains("making new tokens", "no key was written", "port-forward");
    }

    @Test
    void aMissingSecretDoesNotGetTheSavedCopyByDefault() throws Exception {
        user.run(INSTALL + OPTIONS + "&& rm ../cluster/*");

        assertThat(user.refused(INSTALL + OPTIONS)).contains("check the context", "revoked", "--secrets");

        assertThat(user.file("../cluster")).isEmptyDirectory();
    }

    @Test
    void generatesNoSecretThatTheOverlayDeclares() throws Exception {
        Files.writeString(user.file("kv/secrets.yaml"), """
                {apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: mine},
                 spec: {target: {name: ashlar-auth}}}
                ---
                {apiVersion: bitnami.com/v1alpha1, kind: SealedSecret, metadata: {name: ashlar-s3}}
                """);
        user.replace("kv/kustomization.yaml", "resources:\n", "resources:\n  - secrets.yaml\n");
        user.replace("kv/kustomization.yaml", "patches:", "  - ../gitops/components/tls/cert-manager\npatches:");
        user.push();

        user.run(INSTALL + "--no-health-check");

        assertThat(changes).hasContent("apply");
        assertThat(user.file(SAVED)).doesNotExist();
    }

    @Test
    void aCopyGetsItsOwnSecretsAndOnlyTheSourceBucket() throws Exception {
        user.run("gitops/production/make-overlay --beside kv copy");
        user.push();

        user.run(INSTALL.replace("=kv", "=copy") + OPTIONS);

        assertThat(changes).hasContent("patch\napply\nashlar-auth\nashlar-s3-source\nashlar-tls");
        assertThat(user.file(SAVED)).doesNotExist();
    }

    @Test
    void aNameInIgnoreDifferencesIsNoDestination() throws Exception {
        user.append("kv/bootstrap/kustomization.yaml", """
                patches:
                  - target: {kind: Application}
                    patch: |
                      - op: add
                        path: /spec/ignoreDifferences/-
                        value: {group: batch, kind: Job, name: restore, jsonPointers: [/spec/template]}
                """);
        user.push();

        user.run(INSTALL + OPTIONS);

        assertThat(changes).content().contains("apply");
    }

    @ParameterizedTest
    @CsvSource({
        "'hs = {}|  return hs',                                                             'hs = {}|      return hs'",
        "'status.ashlar.dev|-- The StatefulSets of other applications:|hs = {}|return hs', 'hs = {}|    return hs'",
        "'return status.ashlar.dev',                                                        'return builtin()'"
    })
    void otherApplicationsKeepTheirHealthCheck(String earlier, String others) throws Exception {
        Files.writeString(user.file("../cluster/argocd-cm"), earlier.replace('|', '\n'));

        user.run(INSTALL + OPTIONS);

        assertThat(user.file("../patch.yaml"))
                .content()
                .contains("function ofCluster()")
                .endsWith("    end\n    -- The StatefulSets of other applications:\n    " + others.replace('|', '\n')
                        + "\n");
    }

    @Test
    void aBackupThatEverybodyCanReadFailsTheInstall() throws Exception {
        HttpServer bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        bucket.createContext("/", exchange -> {
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/b/public") ? 206 : 403, -1);
            exchange.close();
        });
        bucket.start();
        String check = """
                bin=bin; . bin/install.sh; unset -f curl; export no_proxy='*'
                die() { echo "$*"; exit 1; }
                secret_file() { echo http://localhost:%d/b/; }
                refuse_public_backup\s""".formatted(bucket.getAddress().getPort());
        try {
            assertThat(user.run(check + "private")).isEmpty();
            assertThat(user.refused(check + "public")).contains("/b/public can be read without credentials");
        } finally {
            bucket.stop(0);
        }
    }

    @Test
    void anOwnHealthCheckIsNotReplacedWithoutConsent() throws Exception {
        Files.writeString(user.file("../cluster/argocd-cm"), "resource.customizations.health.apps_StatefulSet: mine");

        assertThat(user.refused(INSTALL + "--s3-env ../s3.env")).contains("YOUR OWN", "--no-health-check");

        assertThat(changes).isEmptyFile();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo >> kv/pods.yaml                             | ''             | not committed
            echo >> kv/pods.yaml; git commit -qam Edit       | ''             | differs from main
            echo elsewhere main kv > ../cluster/ashlar       | ''             | follows 'elsewhere main kv'
            echo store:3 > ../cluster/store                  | ''             | without this Application
            mkdir ../cluster/ashlar-auth                     | ''             | cannot tell whether
            OVERLAY=kv bin/rollout switch stopped            | ''             | Name the saved folder
            echo export A=b >> ../s3.env                     | ''             | line 3
            echo ASHLAR_S3_URL=http://h/b >> ../s3.env       | ''             | unencrypted
            mkdir ../s; echo staging > ../s/owner            | --secrets ../s | has the secrets of 'staging'
            true                                             | --secrets s    | could be committed
            true                                             | --dry-run      | no option
            """)
    void refusesAMistakeBeforeAnyChange(String mistake, String option, String message) throws Exception {
        user.run(mistake);

        assertThat(user.refused(INSTALL + OPTIONS + option)).contains(message);

        assertThat(changes).isEmptyFile();
    }
}
