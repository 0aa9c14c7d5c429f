package dev.ashlar.acceptance.manifests;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.commits.Programs;
import dev.ashlar.acceptance.commits.Programs.Ended;
import dev.ashlar.acceptance.commits.Rendering;

import static dev.ashlar.acceptance.commits.Programs.ROOT;
import static dev.ashlar.acceptance.commits.Programs.ok;
import static dev.ashlar.acceptance.commits.Programs.replace;
import static dev.ashlar.acceptance.commits.Rendering.variables;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

/** The Helm chart renders the objects of the production overlay. Needs Helm: the variable {@code HELM}, or the PATH. */
class ChartTest {
    private static final String HELM = System.getenv().getOrDefault("HELM", "helm");
    private static final String OVERLAY = "gitops/overlays/production";

    /** The values that turn the defaults off. All tests begin with them, unless they clear {@link #baseValues}. */
    private static final String BARE = """
            {store: {storage: 1Gi}, tls: {enabled: false}, backup: {enabled: false, s3Secret: none},
             etcd: {enabled: false}, rollout: {automatic: false}, separateNodes: false}""";

    /** The values that turn on what the template of the production overlay has. */
    private static final String PRODUCTION =
            "{rollout: {automatic: true, diskSize: 1Gi}, backup: {enabled: true}, etcd: {enabled: true}}";

    @TempDir
    Path directory;

    private Path chart = ROOT.resolve("gitops/helm");
    private String baseValues = BARE;

    @BeforeEach
    void copyManifests() throws Exception {
        Programs.require(HELM);
        Programs.copy(ROOT.resolve("gitops"), directory.resolve("gitops"));
        Programs.copy(ROOT.resolve("bin"), directory.resolve("bin"));
        replace(inOverlay("kustomization.yaml"), "VERSION", Programs.VERSION);
    }

    @Test
    void theDefaultsAreThoseOfProduction() throws Exception {
        baseValues = "{backup: {s3Secret: ashlar-s3}}";
        replace(inOverlay("settings.yaml"), "disk-size: 1Gi", "disk-size: 4Gi");
        Rendering expected = overlay("production/tls", "production/s3", "components/separate-nodes");
        ((ObjectNode) expected.only("StatefulSet/store").findParent("storage")).put("storage", "4Gi");

        assertSame(helm("{rollout: {diskSize: 4Gi}}"), expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{backup: {enabled: true, s3: {enabled: true}}, makeTokens: false}",
                "{backup: {s3Secret: none, s3: {enabled: true}}}",
                "{backup: {s3Secret: none}, makeTokens: false}"
            })
    void valuesOfTheLastReleaseFailWithThoseThatKeepItsBehaviour(String values) throws Exception {
        baseValues = "{}";

        Ended ended = Programs.run(directory, Map.of(), template(values).toArray(String[]::new));

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text()).contains("backup.s3Secret=NAME", "backup.s3Secret=none", "createSecrets");
        String advised = ended.text().replaceAll("(?s).*do not set:\n\n|\n\nUse --debug.*", "");
        assertThat(helm(advised, "{backup: {s3Secret: none}}")).isEqualTo(helm(BARE));
    }

    /** A copy of the chart takes the running stores from the values, in place of the API server. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | {}                                                 | ''
            3 | {tls: {enabled: true}}                             | a change needs a stop
            3 | {tls: {enabled: true}, stopped: true}              | ''
            0 | {tls: {enabled: true}}                             | ''
            3 | {store: {storage: 4Gi}}                            | Set store.storage=1Gi
            """)
    void anUpgradeThatWouldBeHalfAppliedIsRefused(int pods, String values, String reason) throws Exception {
        ObjectNode stores = (ObjectNode) helm().only("StatefulSet/store");
        stores.withObject("/status").put("replicas", pods);
        chart = directory.resolve("gitops/helm");
        replace(
                chart.resolve("templates/checks.yaml"),
                "lookup \"apps/v1\" \"StatefulSet\" .Release.Namespace \"store\"",
                ".Values.global.stores");

        List<String> command = template(values, "{\"global\": {\"stores\": " + stores + "}}");
        Ended ended = Programs.run(directory, Map.of(), command.toArray(String[]::new));

        assertThat(ended.code()).as(ended.text()).isEqualTo(reason.isEmpty() ? 0 : 1);
        assertThat(ended.text()).contains(reason);
    }

    /** Regression: under Argo CD each rendering had new tokens, and a rollback brought revoked ones back. */
    @Test
    void aJobCreatesTheSecretsAndCanChangeNone() throws Exception {
        String values = "{tls: {enabled: true}, clusterDomain: example.org}";

        Rendering rendered = helm(values);

        assertThat(rendered).isEqualTo(helm(values));
        assertThat(rendered.objects()).map(Rendering::id).noneMatch(id -> id.startsWith("Secret/"));
        assertThat(rendered.only("Job").findValue("args"))
                .map(JsonNode::asText)
                .containsExactly("secrets", "--tls", "example.org");
        assertThat(rendered.only("Role/secrets").findValues("verbs")).hasToString("[[\"get\"], [\"create\"]]");
        JsonNode withCertManager =
                helm(values, "{tls: {certManager: {enabled: true}}}").only("Job");
        assertThat(withCertManager.findValue("args")).map(JsonNode::asText).containsExactly("secrets");
        assertThat(Rendering.id(withCertManager)).isNotEqualTo(Rendering.id(rendered.only("Job")));
        assertThat(helm("{createSecrets: false}").objects()).noneMatch(ChartTest::createsSecrets);
    }

    @Test
    void theBareChartEqualsTheTrialWithTokensAndNetworkPolicies() throws Exception {
        Path trial = directory.resolve("gitops/try/kustomization.yaml");
        replace(trial, "  - namespace.yaml\n", "");
        Files.writeString(trial, Files.readString(trial).replaceAll("(?s)patches:.*", """
                patches: [{path: tokens.yaml, target: {kind: StatefulSet}}]
                """));
        Files.copy(ROOT.resolve("gitops/production/base/tokens.yaml"), trial.resolveSibling("tokens.yaml"));
        Rendering expected = Rendering.kustomize(trial.getParent());
        for (String service : List.of("store", "coordinator")) {
            JsonNode container = expected.only("StatefulSet/" + service).at("/spec/template/spec/containers/0");
            ArrayNode variables = (ArrayNode) container.path("env");
            removeVariable(container, "ASHLAR_AUTH");
            variables.addObject().put("name", "ASHLAR_AUTH").put("value", "on");
            variables.addObject().put("name", "ASHLAR_VERSION").set("value", container.path("image"));
        }

        assertSame(helm("{}"), expected);
    }

    @Test
    void automaticRolloutsBackupsAndEtcdEqualTheProductionOverlay() throws Exception {
        Files.writeString(inOverlay("parameters.env"), "apiServerPort=8444\n", APPEND);
        replace(inOverlay("settings.yaml"), "disk-size: 1Gi", "disk-size: 10Gi");

        assertSame(
                helm(PRODUCTION, "{rollout: {diskSize: 10Gi}, apiServerPort: 8444}"),
                overlay("components/api-server-port"));
    }

    @Test
    void everyOptionEqualsItsComponent() throws Exception {
        ok(directory, "sh", "-ec", """
                export OVERLAY=%s
                bin/keyspace team-a 2GiB 1000000 1h
                bin/keyspace team-c 0 '' 0
                bin/keyspace team-b
                """.formatted(OVERLAY));
        Files.writeString(
                inOverlay("parameters.env"),
                "storageClass=gp3\napiServerPort=8444\nclusterDomain=example.org\n",
                APPEND);

        assertSame(
                helm(PRODUCTION, """
                        image: {pullSecret: ashlar-pull}
                        etcd:
                          enabled: true
                          clientCertificates: true
                          keyspaces: {team-a: {quota: 2GiB, rate: 1000000, retention: 1h}, team-b: {quota: 128MiB, retention: 1h}, team-c: {quota: 0, retention: 0}}
                        tls: {enabled: true, certManager: {enabled: true}}
                        backup: {enabled: true, s3Secret: ashlar-s3, continuous: {enabled: true}}
                        restore: {enabled: true}
                        monitoring: {enabled: true}
                        storageClass: gp3
                        clusterDomain: example.org
                        apiServerPort: 8444
                        openshift: true
                        """),
                overlay(
                        "production/tls",
                        "production/s3",
                        "production/archiver",
                        "production/restore",
                        "production/monitoring",
                        "production/pull-secret",
                        "components/storage-class",
                        "components/openshift",
                        "components/cluster-domain",
                        "components/api-server-port",
                        "components/tls/cert-manager",
                        "components/etcd/client-certificates"));
    }

    @Test
    void aManualPartitionAndTheSpreadOverZonesReachTheStatefulSets() throws Exception {
        Rendering rendered = helm("{store: {partition: 2}, zoneSpread: true}");

        assertThat(rendered.only("StatefulSet/store").findValue("partition")).hasToString("2");
        for (String service : List.of("store", "coordinator")) {
            JsonNode set = rendered.only("StatefulSet/" + service);
            JsonNode spread = set.findValue("topologySpreadConstraints").path(1);
            assertThat(spread.toString()).contains("\"maxSkew\":1", "topology.kubernetes.io/zone", "DoNotSchedule");
            assertThat((Object) spread.path("labelSelector")).isEqualTo(set.at("/spec/selector"));
        }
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
        String values = "{image: {pullSecret: ashlar-pull}, restore: {enabled: true},"
                + " backup: {enabled: true, serviceAccount: {ACCOUNT}}}";
        assertSame(
                helm(PRODUCTION, values.replace("ACCOUNT", "create: true")),
                overlay("production/restore", "components/backup/identity", "production/pull-secret"));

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

        assertThat(stopped.objects()).map(Rendering::id).doesNotContain("Job/restore");
        assertThat(stopped.only("Job/verify-backup").findValue("args"))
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
                backup: {enabled: true, s3Secret: ashlar-s3, continuous: {enabled: true}}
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
        assertSame(helm(PRODUCTION, "{separateNodes: true}"), overlay("components/separate-nodes"));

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
        assertThat(variables(with.only("StatefulSet/coordinator"))).containsEntry("ASHLAR_AWAIT_RESTORE", "true");
        assertThat(with.toString()).doesNotContain("ashlar.dev/init");
        assertThat(without.toString()).contains("ashlar.dev/init").doesNotContain("ASHLAR_CHECKPOINT");
        for (String id : List.of("StatefulSet/store", "StatefulSet/coordinator")) {
            assertThat((Object) with.only(id).path("spec"))
                    .isEqualTo(without.only(id).path("spec"));
        }
    }

    @Test
    void jobsWithoutOptionsEqualThoseOfTheOverlay() throws Exception {
        assertSame(helm(PRODUCTION, "{restore: {enabled: true}}"), overlay("production/restore"));
    }

    @Test
    void aWholeNumberIsATag() throws Exception {
        assertThat(helm("{image: {tag: 20260131}}")
                        .only("StatefulSet/store")
                        .findValue("image")
                        .asText())
                .endsWith("/store:20260131");
    }

    /** With {@code --reuse-values}, the values of the installed release stand in the place of the chart's defaults. */
    @Test
    void theTemplatesWorkWithoutTheDefaultsOfValuesYaml() throws Exception {
        String released = """
                image: {registry: docker.io/you, prefix: ashlar-, tag: null, pullSecret: login}
                auth: false
                createSecrets: true
                backup: {s3Secret: none}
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
        assertThat(rendered.only("Job").toString()).contains("docker.io/you/ashlar-store", "login");

        chart = directory.resolve("gitops/helm");
        Files.writeString(chart.resolve("values.yaml"), released);
        baseValues = "{}";
        assertSame(helm("{}"), rendered);
    }

    @Test
    void theNotesNameWhatTheUserMustStillDo() throws Exception {
        assertThat(notes("{coordinator: {replicas: 2}}")).contains("even number of coordinators");
        assertThat(notes("{tls: {enabled: true}}")).contains("admin-token", "Renew it within a year");
        assertThat(notes("{tls: {enabled: true}, createSecrets: false}"))
                .contains("until you have created the Secret ashlar-auth, and ashlar-tls");
        assertThat(notes("{}")).contains("Ashlar starts").doesNotContain("even number", "Renew");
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
            {backups: {enabled: true}}                               | backups
            {image: {policy: x}}                                     | policy
            {store: {resource: {}}}                                  | resource
            {store: {replicas: 0}}                                   | replicas
            {store: {replicas: -1}}                                  | replicas
            {backup: {s3Secret: 's3://bucket'}}                      | s3Secret
            {backup: {s3Secret: ashlar-s3}}                          | backup.enabled=true
            {backup: {enabled: true, continuous: {enabled: true}}}   | needs a bucket
            {image: {tag: 1.10}}                                     | write it in quotes
            {store: {env: {ASHLAR_ETCD_PORT: 2379}}}                 | etcd.enabled=true
            {etcd: {keyspaces: {a: {}}}}                             | etcd.enabled=true
            {etcd: {enabled: true, keyspaces: {a: {quota: 2GB}}}}    | quota
            {etcd: {enabled: true, keyspaces: {store-headless: {}}}} | store-headless
            {etcd: {enabled: true, keyspaces: {a: {}}}}              | etcd.keyspaces.a needs a quota and a retention
            {etcd: {enabled: true, keyspaces: {a: {quota: 1GiB}}}}   | etcd.keyspaces.a needs a retention
            {etcd: {enabled: true, retention: 7d, keyspaces: {a: {}}}} | etcd.keyspaces.a needs a quota,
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

    private Rendering helm(String... values) throws Exception {
        return Rendering.of(template(values));
    }

    /** The command that renders the chart. Later values override earlier ones. */
    private List<String> template(String... values) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(HELM, "template", "ashlar", chart.toString(), "-n", "ashlar", "--kube-version=1.32.0"));
        for (String text :
                Stream.concat(Stream.of(baseValues), Stream.of(values)).toList()) {
            command.add("--values=" + Files.writeString(Files.createTempFile(directory, "values", ".yaml"), text));
        }
        return command;
    }

    private Path inOverlay(String file) {
        return directory.resolve(OVERLAY).resolve(file);
    }

    /**
     * The production overlay with these components and that for keyspaces, but without what the chart lacks: the
     * preference for zones, the annotation for Flux, the variable by which Argo CD compares the Job's image, and the
     * pods' own copy of their service account's pull secret.
     */
    private Rendering overlay(String... components) throws Exception {
        Path list = inOverlay("kustomization.yaml");
        String keyspaces = Files.exists(inOverlay("keyspaces")) ? "" : "  - ../../components/keyspaces\n";
        replace(
                list,
                "patches:",
                "  - ../../" + String.join("\n  - ../../", components) + "\n" + keyspaces + "patches:");
        replace(directory.resolve("gitops/production/base/kustomization.yaml"), "  - path: zones.yaml\n", "");
        Rendering rendered = Rendering.kustomize(list.getParent());
        rendered.only("PersistentVolumeClaim/backup")
                .withObject("/metadata/annotations")
                .remove("kustomize.toolkit.fluxcd.io/prune");
        rendered.objects().stream()
                .filter(object -> Rendering.id(object).equals("Job/restore"))
                .forEach(job -> removeVariable(job, "ASHLAR_VERSION"));
        rendered.objects().stream()
                .flatMap(object -> object.findParents("containers").stream())
                .forEach(pod -> ((ObjectNode) pod).remove("imagePullSecrets"));
        return rendered;
    }

    private static void removeVariable(JsonNode workload, String name) {
        ((ArrayNode) workload.findValue("env"))
                .removeIf(variable -> variable.path("name").asText().equals(name));
    }

    private static void assertSame(Rendering actual, Rendering expected) {
        Map<String, JsonNode> ours = comparable(actual);
        Map<String, JsonNode> theirs = comparable(expected);
        assertThat(ours.keySet()).isEqualTo(theirs.keySet());
        theirs.forEach((id, object) -> assertThat((Object) ours.get(id)).as(id).isEqualTo(object));
    }

    /** The objects by id, without the chart's Job for Secrets and Helm's annotation, with unordered lists sorted. */
    private static Map<String, JsonNode> comparable(Rendering rendering) {
        Map<String, JsonNode> objects = new TreeMap<>();
        for (JsonNode object : rendering.objects()) {
            if (object.at("/metadata/annotations") instanceof ObjectNode annotations) {
                annotations.remove("helm.sh/resource-policy");
            }
            if (Rendering.id(object).equals("StatefulSet/coordinator")
                    && "3".equals(variables(object).get("ASHLAR_EXPECT_STORES"))) {
                removeVariable(object, "ASHLAR_EXPECT_STORES"); // only the chart writes this default out
            }
            for (String field : List.of("env", "volumes", "volumeMounts")) {
                object.findValues(field).forEach(list -> sortByName((ArrayNode) list));
            }
            assertThat(objects.put(Rendering.id(object), object)).isNull();
        }
        objects.values().removeIf(ChartTest::createsSecrets);
        return objects;
    }

    private static boolean createsSecrets(JsonNode object) {
        return object.at("/metadata/name").asText().matches("secrets(-.*)?");
    }

    private static void sortByName(ArrayNode list) {
        List<JsonNode> entries = new ArrayList<>();
        list.forEach(entries::add);
        entries.sort(Comparator.comparing(entry -> entry.path("name").asText()));
        list.removeAll().addAll(entries);
    }
}
