package dev.ashlar.acceptance.commits;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.ashlar.acceptance.commits.Rendering.variables;
import static org.assertj.core.api.Assertions.assertThat;

/** The component {@code production/logins}, and the commands that edit the overlay's file {@code access}. */
class LoginsOverlayTest {
    private static final String KEYSPACE = "OVERLAY=kv bin/keyspace ";
    private static final List<String> SERVICES = List.of("StatefulSet/store", "StatefulSet/coordinator");

    @TempDir
    Path directory;

    private Installation user;

    @BeforeEach
    void install() throws Exception {
        user = Installation.create(directory);
        user.given(
                "gitops/production/make-overlay kv r.example --trial --s3 && git add -A && git commit -q -m Install");
    }

    @Test
    void theFirstTeamTurnsLoginsOnAndLaterOnesChangeNoPod() throws Exception {
        user.run("FOR=shop/api " + KEYSPACE + "team-a");
        Rendering first = user.render("kv");
        user.run("FOR=shop/api,group:b " + KEYSPACE + "team-b && FOR=shop/api " + KEYSPACE + "team-a 64MiB");
        Rendering second = user.render("kv");

        assertThat(second.only("ConfigMap/access").at("/data/access").asText().lines())
                .filteredOn(line -> !line.startsWith("#"))
                .containsExactly(
                        "serviceaccount:shop/api  write@team-a",
                        "serviceaccount:shop/api  write@team-b",
                        "group:b  write@team-b");
        for (String service : SERVICES) {
            JsonNode set = first.only(service);
            assertThat((Object) second.only(service)).isEqualTo(set);
            assertThat(variables(set)).containsEntry("ASHLAR_AUTH_ACCESS_FILE", "/etc/ashlar/logins/access");
            assertThat(set.findValuesAsText("mountPath")).contains("/etc/ashlar/logins");
            assertThat(set.findValue("volumes").toString()).contains("{\"name\":\"access\",\"optional\":true}");
            assertThat(set.findValuesAsText("automountServiceAccountToken")).containsExactly("true");
        }
    }

    @Test
    void aNewOverlayAddsOnlyAPrunedConfigMapAndTheProvidersPort() throws Exception {
        user.run("gitops/production/make-overlay new r.example --trial --s3 --logins");
        user.append("new/parameters.env", "oidcPort=5556\n");

        Rendering with = user.render("new");

        assertThat(with.objects().stream().map(Rendering::id))
                .filteredOn(id -> !id.equals("ConfigMap/access") && !id.equals("NetworkPolicy/logins"))
                .containsExactlyElementsOf(
                        user.render("kv").objects().stream().map(Rendering::id).toList());
        assertThat(with.only("ConfigMap/access").path("metadata").toString()).doesNotContain("Prune", "generated");
        assertThat(with.only("NetworkPolicy/logins").findValue("port")).hasToString("5556");
        for (String policy : List.of("NetworkPolicy/store", "NetworkPolicy/rollout")) {
            assertThat(with.only(policy).at("/spec/egress").findValuesAsText("port"))
                    .as("the API server")
                    .contains("443", "6443");
        }
    }

    @Test
    void aCopyBesideTheClusterHasItsLinesAndAnAudienceOfItsOwn() throws Exception {
        user.run("FOR=shop/api " + KEYSPACE + "team-a && gitops/production/make-overlay --beside kv copy");

        Rendering copy = user.render("copy");

        assertThat(copy.only("ConfigMap/access").toString()).contains("shop/api", "\"namespace\":\"copy\"");
        assertThat(variables(copy.only("StatefulSet/store")))
                .containsKey("ASHLAR_AUTH_ACCESS_FILE")
                .doesNotContainKey("ASHLAR_AUTH_AUDIENCE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mawk", "original-awk"})
    void aRemovalTakesOnlyThatTeamsRolesLimitsAndService(String awk) throws Exception {
        user.run("FOR=shop/api " + KEYSPACE + "etcd 1MiB '' 1h && " + KEYSPACE + "etcd-2 2MiB '' 2h");
        Files.writeString(user.file("kv/access"), """
                # user:old write@etcd
                serviceaccount:shop/api  write@etcd\r
                group:"A read@etcd B"  read@etcd:a/  read@etcd-2\r
                user:ana@etcd  admin  read:x@etcd

                certificate:c\tadmin@etcd read@etcd""");
        Map<String, String> environment =
                Map.of("PATH", Programs.pathWithAwk(directory, awk), "OVERLAY", "kv", "REMOVE", "1");

        Programs.Ended ended = Programs.run(user.folder(), environment, "bin/keyspace", "etcd");

        assertThat(ended.text()).contains("ashlar keyspace delete etcd");
        assertThat(Files.readString(user.file("kv/access"))).isEqualTo("""
                # user:old write@etcd
                group:"A read@etcd B"  read@etcd-2\r
                user:ana@etcd  admin  read:x@etcd
                """);
        Rendering rest = user.render("kv");
        assertThat(rest.objects()).map(Rendering::id).contains("Service/etcd-2").doesNotContain("Service/etcd");
        assertThat(rest.only("ConfigMap/keyspaces").path("data")).hasToString("{\"etcd-2\":\"2MiB\"}");
        assertThat(rest.only("ConfigMap/keyspace-retention").path("data")).hasToString("{\"etcd-2\":\"2h\"}");
    }

    @Test
    void theNameOfARemovedTeamGetsAWarning() throws Exception {
        assertThat(user.run(KEYSPACE + "team-a")).doesNotContain("warning");
        user.push();
        user.run("REMOVE=1 " + KEYSPACE + "team-a");
        user.push();

        assertThat(user.run(KEYSPACE + "team-a")).contains("reads its old keys", "ashlar keyspace delete team-a");
        assertThat(user.run(KEYSPACE + "team")).doesNotContain("warning");
    }

    @Test
    void mistakesChangeNothing() throws Exception {
        Map<String, String> mistakes = Map.of(
                "FOR=api", "NAMESPACE/ACCOUNT",
                "FOR=shop/api,Shop/api", "'Shop/api' is not valid",
                "FOR=robot:a", "'robot:a' is not valid",
                "FOR=$'user:a\\nuser:b'", "no blanks",
                "FOR='user:a admin'", "no blanks",
                "REMOVE=0", "REMOVE is 1",
                "REMOVE=1 FOR=shop/api", "takes only NAME",
                "REMOVE=1", "no keyspace team-a");

        for (var mistake : mistakes.entrySet()) {
            assertThat(user.run("! " + mistake.getKey() + " " + KEYSPACE + "team-a"))
                    .contains(mistake.getValue(), "nothing was changed");
        }
        assertThat(user.run("! FOR=shop/api bin/keyspace team-a")).contains("set OVERLAY");
        assertThat(user.git("status", "--porcelain")).isEmpty();
    }
}
