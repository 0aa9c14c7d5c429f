package dev.ashlar.acceptance.manifests;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.acceptance.commits.Programs.Ended;
import dev.ashlar.acceptance.commits.Rendering;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static dev.ashlar.acceptance.commits.Programs.ok;
import static dev.ashlar.acceptance.commits.Programs.replace;
import static dev.ashlar.acceptance.commits.Rendering.variables;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

/** The Helm chart renders the same objects as the overlays. Needs Helm: the variable {@code HELM}, or the PATH. */
class ChartTest {
    private static final String HELM = System.getenv().getOrDefault("HELM", "helm");

    @TempDir
    Path directory;

    private Path chart = ROOT.resolve("gitops/helm");

    @BeforeEach
    void copyManifests() throws Exception {
        Programs.require(HELM);
        Programs.copy(ROOT.resolve("gitops"), directory.resolve("gitops"));
        Programs.copy(ROOT.resolve("bin"), directory.resolve("bin"));
        ok(directory, "bin/first-version", Programs.VERSION);
    }

    @Test
    void defaultsEqualTheEnvironmentRolling() throws Exception {
        assertSame(helm("{}"), overlays("overlays/rolling", "", ""));
    }

    @Test
    void automaticRolloutEqualsItsEnvironment() throws Exception {
        Files.writeString(
                directory.resolve("gitops/parameters/parameters.yaml"), "  apiServerPort: \"8444\"\n", APPEND);
        replace(
                directory.resolve("gitops/environments/automatic/store/automatic.yaml"),
                "# ashlar.dev/",
                "ashlar.dev/");

        assertSame(
                helm("{rollout: {automatic: true, diskSize: 10Gi}, apiServerPort: 8444}"),
                overlays("environments/automatic", "automatic/health api-server-port", "api-server-port"));
    }

    @Test
    void everyOptionEqualsItsComponent() throws Exception {
        ok(directory, "bin/keyspace", "team-a", "2GiB", "1000000", "1h");
        ok(directory, "bin/keyspace", "team-c", "", "", "0");
        ok(directory, "bin/keyspace", "team-b");
        Files.writeString(
                directory.resolve("gitops/parameters/parameters.yaml"),
                "  storageClass: gp3\n  apiServerPort: \"8444\"\n  clusterDomain: example.org\n",
                APPEND);
        replace(
                directory.resolve("gitops/components/tls/cert-manager/certificates.yaml"),
                "cluster.local",
                "example.org");
        replace(
                directory.resolve("gitops/environments/partitioned/store/rollout.yaml"),
                "partition: 0",
                "partition: 2");
        String both = "tls pull-secret storage-class openshift cluster-domain ";

        assertSame(
                helm("""
                        image: {pullSecret: ashlar-pull}
                        store: {partition: 2}
                        etcd:
                          enabled: true
                          clientCertificates: true
                          keyspaces: {team-a: {quota: 2GiB, rate: 1000000, retention: 1h}, team-b: {}, team-c: {retention: 0}}
                        tls: {enabled: true, certManager: {enabled: true}}
                        backup: {enabled: true, s3: {enabled: true}, continuous: {enabled: true}}
                        restore: {enabled: true}
                        monitoring: {enabled: true}
                        zoneSpread: true
                        storageClass: gp3
                        clusterDomain: example.org
                        apiServerPort: 8444
                        openshift: true
                        """),
                overlays(
                        "environments/recovery",
                        both + "tls/cert-manager",
                        "backup/continuous " + both
                                + "api-server-port etcd etcd/client-certificates keyspaces monitoring backup/s3"
                                + " restore/s3 restore/tls"));
    }

    @Test
    void loginsReachBothServicesAndTheirLinesChangeNoPod() throws Exception {
        String values = "{logins: {enabled: true, access: \"LINES\"}}";

        Rendering first = helm(values.replace("LINES", ""));
        Rendering second = helm(values.replace("LINES", "group:\\\"A {{ b }}\\\" read\\n# c\\n"));

        assertThat(second.only("ConfigMap/access").at("/data/access").asText())
                .isEqualTo("group:\"A {{ b }}\" read\n# c\n");
        for (String service : List.of("store", "coordinator")) {
            JsonNode set = first.only("StatefulSet/" + service);
            assertThat((Object) second.only("StatefulSet/" + service)).isEqualTo(set);
            assertThat(variables(set))
                    .containsEntry("ASHLAR_AUTH_ACCESS_FILE", "/etc/ashlar/logins/access")
                    .doesNotContainKeys("ASHLAR_AUTH_AUDIENCE", "ASHLAR_OIDC_ISSUER", "ASHLAR_OIDC_CA_FILE");
            assertThat(set.findValuesAsText("mountPath")).contains("/etc/ashlar/logins");
            assertThat(set.findValuesAsText("automountServiceAccountToken")).containsExactly("true");
            assertThat(first.only("NetworkPolicy/" + service).findValuesAsText("port"))
                    .contains("6443");
        }
    }

    @ParameterizedTest
    @CsvSource({"https://sso.example,null,443", "https://sso.example:5556/dex,null,5556", "https://dex.dex,5554,5554"})
    void theProviderGetsItsSettingsAndItsPort(String issuer, String port, String opened) throws Exception {
        Rendering rendered = helm("""
                logins:
                  enabled: true
                  audience: kv
                  oidc: {issuer: '%s', port: %s, audience: 'a,b', userClaim: sub, groupsClaim: roles, ca: BEGIN CERTIFICATE}
                """.formatted(issuer, port));

        assertThat(rendered.only("NetworkPolicy/logins").findValue("port")).hasToString(opened);
        assertThat(rendered.only("ConfigMap/access").at("/data/oidc-ca.crt").asText())
                .isEqualTo("BEGIN CERTIFICATE");
        for (String id : List.of("StatefulSet/store", "StatefulSet/coordinator")) {
            assertThat(variables(rendered.only(id)))
                    .containsAllEntriesOf(Map.of(
                            "ASHLAR_AUTH_AUDIENCE", "kv",
                            "ASHLAR_OIDC_ISSUER", issuer,
                            "ASHLAR_OIDC_AUDIENCE", "a,b",
                            "ASHLAR_OIDC_USER_CLAIM", "sub",
                            "ASHLAR_OIDC_GROUPS_CLAIM", "roles",
                            "ASHLAR_OIDC_CA_FILE", "/etc/ashlar/logins/oidc-ca.crt"));
        }
    }

    @Test
    void jobsCanHaveAnIdentityThatTheStoresDoNotShare() throws Exception {
        String values = "{zoneSpread: true, image: {pullSecret: ashlar-pull}, restore: {enabled: true},"
                + " backup: {enabled: true, serviceAccount: {ACCOUNT}}}";
        assertSame(
                helm(values.replace("ACCOUNT", "create: true")),
                overlays("environments/recovery", "pull-secret", "backup/identity pull-secret"));

        Rendering named = helm(values.replace("ACCOUNT", "create: true, name: night, annotations: {role: writer}"));

        assertThat(named.only("ServiceAccount/night")
                        .at("/metadata/annotations/role")
                        .asText())
                .isEqualTo("writer");
        assertThat(List.of("CronJob/backup", "Job/restore", "StatefulSet/store"))
                .map(name -> named.only(name).findValue("serviceAccountName").asText())
                .containsExactly("night", "night", "store");
        assertThat(helm(values.replace("ACCOUNT", "name: existing"))
                        .only("CronJob/backup")
                        .findValue("imagePullSecrets"))
                .hasToString("[{\"name\":\"ashlar-pull\"}]");
    }

    @Test
    void theRestoreOfAStoppedClusterOnlyVerifies() throws Exception {
        Rendering stopped = helm("{stopped: true, backup: {enabled: true}, restore: {enabled: true, file: a.backup}}");

        assertThat(stopped.only("Job").at("/metadata/name").asText()).isEqualTo("verify-backup");
        assertThat(stopped.only("Job").findValue("args"))
                .map(JsonNode::asText)
                .containsExactly("restore", "/backup/a.backup", "--verify");
    }

    @Test
    void onePlaceReachesAllPodsAndAServiceTakesPrecedence() throws Exception {
        Rendering rendered = helm("""
                pods:
                  labels: {team: a, app.kubernetes.io/name: other}
                  annotations: {inject: true}
                  nodeSelector: {pool: storage}
                  tolerations: [{key: storage, operator: Exists}]
                  priorityClassName: high
                coordinator: {podAnnotations: {inject: false}, tolerations: [{key: own}], priorityClassName: higher}
                backup: {enabled: true, s3: {enabled: true}, continuous: {enabled: true}}
                restore: {enabled: true}
                """);

        for (String id : List.of("StatefulSet/store", "CronJob/backup", "Job/restore", "Deployment/archiver")) {
            assertThat(rendered.only(id).findValue("template").toString().replace('"', '\''))
                    .contains("'team':'a'", "'inject':'true'", "'pool':'storage'", "'key':'storage'", "'high'")
                    .doesNotContain("other");
        }
        assertThat(rendered.only("StatefulSet/coordinator").toString().replace('"', '\''))
                .contains("'inject':'false'", "'key':'storage'", "'key':'own'", "'higher'")
                .containsOnlyOnce("'team'");
    }

    @Test
    void separateNodesEqualsItsComponentAndKeepsOtherAffinities() throws Exception {
        assertSame(helm("{separateNodes: true}"), overlays("overlays/rolling", "separate-nodes", "separate-nodes"));

        Rendering own = helm("""
                separateNodes: true
                store: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}}}
                """);

        assertThat(own.only("StatefulSet/store").findValue("affinity").findValuesAsText("topologyKey"))
                .containsExactly("rack", "kubernetes.io/hostname");
    }

    @Test
    void jobsCanDifferInTheirResources() throws Exception {
        String values = "{backup: {enabled: true, resources: {limits: {memory: 1Gi}}}, restore: {enabled: true, OWN}}";

        Rendering shared = helm(values.replace(", OWN", ""));
        Rendering own = helm(values.replace("OWN", "resources: {requests: {ephemeral-storage: 9Gi}}"));

        assertThat(shared.only("Job/restore").findValue("limits")).hasToString("{\"memory\":\"1Gi\"}");
        assertThat(own.only("Job/restore").findValue("requests")).hasToString("{\"ephemeral-storage\":\"9Gi\"}");
        assertThat(own.only("CronJob/backup")).isEqualTo(shared.only("CronJob/backup"));
    }

    @Test
    void checkpointsAreOptionalAndARestoreChangesNoPod() throws Exception {
        String values = "{rollout: {automatic: true}, backup: {enabled: true, checkpoint: X}, restore: {enabled: X}}";

        Rendering with = helm(values.replace("X", "true"));
        Rendering without = helm(values.replace("X", "false"));

        assertThat(variables(with.only("CronJob"))).containsEntry("ASHLAR_CHECKPOINT", "true");
        assertThat(with.only("StatefulSet/store").findValuesAsText("ashlar.dev/await-restore"))
                .containsExactly("true");
        assertThat(without.toString()).doesNotContain("ASHLAR_CHECKPOINT", "await-restore");
        for (String id : List.of("StatefulSet/store", "StatefulSet/coordinator")) {
            assertThat((Object) with.only(id).path("spec"))
                    .isEqualTo(without.only(id).path("spec"));
        }
    }

    @Test
    void jobsWithoutOptionsEqualThoseOfTheEnvironmentRecovery() throws Exception {
        assertSame(
                helm("{zoneSpread: true, backup: {enabled: true}, restore: {enabled: true}}"),
                overlays("environments/recovery", "", ""));
    }

    /** With {@code --reuse-values}, the values of release 0.1.0 stand in the place of the chart's own defaults. */
    @Test
    void aWholeNumberIsATag() throws Exception {
        assertThat(helm("{image: {tag: 20260131}}")
                        .only("StatefulSet/store")
                        .findValue("image")
                        .asText())
                .endsWith("/store:20260131");
    }

    @Test
    void releasedValuesKeepWorkingAlsoAsTheOnlyDefaults() throws Exception {
        String released = """
                image: {registry: docker.io/you, prefix: ashlar-, tag: null, pullSecret: login}
                auth: false
                makeTokens: true
                store: {replicas: 2, storage: null}
                coordinator: {replicas: null, storage: 3Gi, env: {ASHLAR_SHARDS: 6}}
                storageClass: null
                """;
        Rendering rendered = helm(released);

        JsonNode coordinators = rendered.only("StatefulSet/coordinator");
        assertThat(coordinators.findValue("image").asText())
                .isEqualTo("docker.io/you/ashlar-coordinator:" + Programs.VERSION);
        assertThat(coordinators.findValue("storage").asText()).isEqualTo("3Gi");
        assertThat(variables(coordinators))
                .containsAllEntriesOf(Map.of(
                        "ASHLAR_AUTH", "off", "ASHLAR_SHARDS", "6", "ASHLAR_EXPECT", "3", "ASHLAR_EXPECT_STORES", "2"));
        assertThat(rendered.only("ServiceAccount/store").toString()).contains("login");
        assertThat(rendered.only("Secret").get("stringData").fieldNames())
                .toIterable()
                .contains("admin-token", "backup-token", "peer-token", "tokens.json");

        chart = directory.resolve("gitops/helm");
        Files.writeString(chart.resolve("values.yaml"), released);
        assertSame(helm("{}"), rendered);
    }

    @Test
    void mistakesThatTheReleaseAcceptedRenderAsBeforeWithAWarning() throws Exception {
        String values = "{name: x, image: {policy: x}, store: {replicas: 0, resource: {}}, coordinator: {replicas: 2}}";

        Rendering rendered = helm(values);

        assertThat(rendered.only("StatefulSet/store").at("/spec/replicas").asInt())
                .isEqualTo(3);
        assertThat(rendered.only("StatefulSet/coordinator").at("/spec/replicas").asInt())
                .isEqualTo(2);
        assertThat(notes(values))
                .contains("no value name,", "no value image.policy,", "no value store.resource,")
                .contains("store.replicas=0", "even number of coordinators");
        assertThat(notes("{}")).contains("Ashlar starts").doesNotContain("WARNING");
    }

    @ParameterizedTest
    @CsvSource({
        "null,256MiB,false",
        "null,257MiB,true",
        "4.5Gi,2GiB,false",
        "4.5G,2Gi,true",
        "5000000000,2Gi,false",
        "100Mi,0,false"
    })
    void warnsWhenAQuotaDoesNotFitTheClaim(String claim, String quota, boolean warns) throws Exception {
        String notes = notes("{store: {storage: %s}, etcd: {enabled: true, keyspaces: {a: {quota: %s}, b: null}}}"
                .formatted(claim, quota));

        assertThat(notes.contains("fills up before the quota of a")).as(notes).isEqualTo(warns);
    }

    @Test
    void theWarningAboutAQuotaCountsTheLogReserve() throws Exception {
        assertThat(notes("{store: {storage: 4.5Gi}, etcd: {enabled: true, keyspaces: {a: {quota: 2GiB}}},"
                        + " backup: {enabled: true, s3: {enabled: true}, continuous: {enabled: true}}}"))
                .contains("fills up before the quota of a", "twice its data and one GiB");
    }

    @Test
    void theRetentionOfAllKeyspacesIsASettingOfTheStores() throws Exception {
        assertThat(variables(helm("{etcd: {enabled: true, retention: 500rev}}").only("StatefulSet/store")))
                .containsEntry("ASHLAR_KEYSPACE_RETENTION", "500rev");
    }

    /** What {@code helm install} prints. {@code helm template} leaves it out, so a copy of the chart has it as an object. */
    private String notes(String values) throws Exception {
        chart = directory.resolve("gitops/helm");
        Files.writeString(chart.resolve("templates/notes.yaml"), """
                kind: Notes
                metadata: {name: notes}
                text: {{ include (print .Template.BasePath "/NOTES.txt") . | toJson }}
                """);
        return helm(values).only("Notes").get("text").asText();
    }

    @Test
    void settingsKeepTheirDigitsAndReplaceThoseOfTheChart() throws Exception {
        JsonNode set = helm("""
                        coordinator:
                          env:
                            ASHLAR_REPAIR_AFTER_MS: 1200000
                            ASHLAR_EXPECT_STORES: 5
                            TEXT: "a: \\"b\\" # {{ c }}\\n"
                            SECRET: {valueFrom: {secretKeyRef: {name: mine, key: k}}}
                        """).only("StatefulSet/coordinator");

        assertThat(variables(set))
                .containsEntry("ASHLAR_REPAIR_AFTER_MS", "1200000")
                .containsEntry("ASHLAR_EXPECT_STORES", "5")
                .containsEntry("TEXT", "a: \"b\" # {{ c }}\n");
        assertThat(set.findValue("env").toString())
                .containsOnlyOnce("ASHLAR_EXPECT_STORES")
                .contains("secretKeyRef");
    }

    @Test
    void schedulingAndMetadataReachThePods() throws Exception {
        Rendering rendered = helm("""
                stopped: true
                monitoring: {enabled: true, namespace: metrics, labels: {release: mine}}
                store:
                  tag: '1.10'
                  resources: {limits: {memory: 4Gi}}
                  nodeSelector: {disk: ssd}
                  tolerations: [{key: storage, operator: Exists}]
                  affinity: {podAntiAffinity: {}}
                  priorityClassName: high
                  podAnnotations: {prometheus.io/port: 9000}
                  podLabels: {team: a, app.kubernetes.io/name: other}
                  service: {type: LoadBalancer, annotations: {internal: true}}
                """);

        JsonNode set = rendered.only("StatefulSet/store");
        assertThat(set.at("/spec/replicas").asText()).isEqualTo("0");
        assertThat(set.at("/spec/template").toString().replace('"', '\''))
                .contains(
                        "store:1.10'", "'limits':{'memory':'4Gi'}", "'memory':'384Mi'", "'nodeSelector':{'disk':'ssd'}")
                .contains("'tolerations':[{'key':'storage'", "podAntiAffinity", "'priorityClassName':'high'")
                .contains("'prometheus.io/port':'9000'", "'team':'a'")
                .doesNotContain("other");
        assertThat(rendered.only("Service/store").toString()).contains("LoadBalancer", "\"internal\":\"true\"");
        assertThat(rendered.only("PodMonitor").findValue("release").asText()).isEqualTo("mine");
        assertThat(rendered.only("NetworkPolicy/monitoring").toString()).contains("\"metrics\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {backup: {resource: {}}}                                 | resource
            {store: {replicas: -1}}                                  | replicas
            {image: {tag: 1.10}}                                     | write it in quotes
            {store: {env: {ASHLAR_ETCD_PORT: 2379}}}                 | etcd.enabled=true
            {etcd: {keyspaces: {a: {}}}}                             | etcd.enabled=true
            {etcd: {enabled: true, keyspaces: {a: {quota: 2GB}}}}    | quota
            {etcd: {enabled: true, keyspaces: {store-headless: {}}}} | store-headless
            {etcd: {enabled: true, retention: 5}}                    | retention
            {rollout: {diskSize: 2Gi}}                               | rollout.automatic=true
            {restore: {enabled: true}}                               | backup.enabled=true
            {logins: {access: 'user:a admin'}}                       | logins.enabled=true
            {logins: {enabled: true}, auth: false}                   | auth=true
            {logins: {enabled: true, oidc: {issuer: 'https://a'}}}   | both issuer and audience
            {logins: {enabled: true, oidc: {issuer: 'http://a', audience: b}}}               | issuer
            {logins: {enabled: true, oidc: {issuer: 'https://a', audience: b, ca: ca.crt}}}  | --set-file
            """)
    void mistakesAreRefused(String values, String reason) throws Exception {
        Ended ended = Programs.run(directory, Map.of(), template(values).toArray(String[]::new));

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains(reason);
    }

    @Test
    void archiveKnowsTheImagesOfItsBuild() throws Exception {
        chart = directory.resolve("chart.tgz");
        ok(ROOT, "env", "REGISTRY=docker.io/you", "IMAGE_PREFIX=ashlar-", "bin/chart", chart.toString(), "1.10");

        Rendering rendered = helm("{monitoring: {enabled: true}}");

        assertThat(rendered.only("StatefulSet/store").findValue("image").asText())
                .isEqualTo("docker.io/you/ashlar-store:1.10");
        assertThat(rendered.only("PrometheusRule").toString()).contains("{{ $labels.pod }}");
        assertThat(ROOT.resolve("gitops/helm/Chart.yaml")).content().contains("\nversion: " + Programs.VERSION + "\n");
    }

    private Rendering helm(String values) throws Exception {
        return Rendering.of(template(values));
    }

    private List<String> template(String values) throws Exception {
        Path file = Files.writeString(directory.resolve("values.yaml"), values);
        return List.of(
                HELM,
                "template",
                "ashlar",
                chart.toString(),
                "-n",
                "ashlar",
                "--kube-version=1.32.0",
                "-f",
                file.toString());
    }

    /** Both services in an environment, each with the components of a list separated by blanks. */
    private Rendering overlays(String environment, String ofCoordinators, String ofStores) throws Exception {
        List<JsonNode> objects = new ArrayList<>();
        for (var service :
                Map.of("coordinator", ofCoordinators, "store", ofStores).entrySet()) {
            Path file = directory.resolve("gitops/overlays/current/" + service.getKey() + "/kustomization.yaml");
            replace(file, "../../rolling/", "../../../" + environment + "/");
            Files.writeString(file, service.getValue().replaceAll("(\\S+) ?", "  - ../../../components/$1\n"), APPEND);
            objects.addAll(Rendering.kustomize(file.getParent()).objects());
        }
        return new Rendering(objects);
    }

    private static void assertSame(Rendering actual, Rendering expected) {
        Map<String, JsonNode> ours = comparable(actual);
        Map<String, JsonNode> theirs = comparable(expected);
        assertThat(ours.keySet()).isEqualTo(theirs.keySet());
        theirs.forEach((id, object) -> assertThat((Object) ours.get(id)).as(id).isEqualTo(object));
    }

    /** The objects by id, without the chart's random tokens and Helm's annotation, with unordered lists sorted. */
    private static Map<String, JsonNode> comparable(Rendering rendering) {
        Map<String, JsonNode> objects = new TreeMap<>();
        for (JsonNode object : rendering.objects()) {
            if (object.at("/metadata/annotations") instanceof ObjectNode annotations) {
                annotations.remove("helm.sh/resource-policy");
            }
            for (String field : List.of("env", "volumes", "volumeMounts")) {
                object.findValues(field).forEach(list -> sortByName((ArrayNode) list));
            }
            assertThat(objects.put(Rendering.id(object), object)).isNull();
        }
        objects.remove("Secret/ashlar-auth");
        return objects;
    }

    private static void sortByName(ArrayNode list) {
        List<JsonNode> entries = new ArrayList<>();
        list.forEach(entries::add);
        entries.sort(Comparator.comparing(entry -> entry.path("name").asText()));
        list.removeAll().addAll(entries);
    }
}
