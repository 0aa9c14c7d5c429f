package dev.ashlar.coordinator.rollout;

import java.nio.file.Path;
import java.util.Map;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DisksTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # size | request        | capacity | infeasible | get | patch | patches | state   | message
            ''     | 1Gi            | 1Gi      | false      | 403 | 403   | 0       | READY   | ''
            1024Mi | 1Gi            | 1Gi      | false      | 200 | 200   | 0       | READY   | ''
            1e9    | 1Gi            | 1Gi      | false      | 200 | 200   | 0       | READY   | ''
            2Gi    | 1Gi            | 10Gi     | false      | 200 | 200   | 0       | READY   | ''
            1Gi    | 1Gi            | ''       | false      | 200 | 200   | 0       | READY   | ''
            2Gi    | 2G             | 2G       | false      | 200 | 200   | 2       | GROWING | data-store-0 has 2G
            1.1Gi  | 1181116006400m | 1Gi      | false      | 200 | 200   | 0       | GROWING | has 1Gi; Resizing
            2Gi    | 3Gi            | 1Gi      | false      | 200 | 200   | 2       | GROWING | has 1Gi
            2Gi    | 1Gi            | ''       | false      | 200 | 200   | 0       | GROWING | is not bound
            2Gi    | 1Gi            | 1Gi      | false      | 404 | 200   | 0       | GROWING | does not exist
            2Gi    | 1Gi            | 1Gi      | false      | 200 | 500   | 2       | GROWING | responded with 500
            2Gi    | 2Pi            | 1Gi      | true       | 200 | 200   | 2       | GROWING | has 1Gi
            2Pi    | 2Pi            | 1Gi      | true       | 200 | 200   | 0       | REFUSED | infeasible
            2Gi    | 1Gi            | 1Gi      | false      | 200 | 400   | 2       | REFUSED | its reason
            2Gi    | 1Gi            | 1Gi      | false      | 200 | 403   | 2       | REFUSED | its reason
            2Gi    | 1Gi            | 1Gi      | false      | 200 | 422   | 2       | REFUSED | its reason
            2Gi    | 1Gi            | 1Gi      | false      | 403 | 200   | 0       | REFUSED | its reason
            2GB    | 1Gi            | 1Gi      | false      | 200 | 200   | 0       | REFUSED | must be a size
            """)
    void claims(
            String size,
            String request,
            String capacity,
            boolean infeasible,
            int get,
            int patch,
            int patches,
            Disks.State state,
            String message,
            @TempDir Path account)
            throws Exception {
        try (ApiServerStub server = new ApiServerStub(account, "127.0.0.1")) {
            server.object = """
                    {"metadata": {"resourceVersion": "7", "annotations": {"status.ashlar.dev/requested": "%s 0"}},
                     "spec": {"resources": {"requests": {"storage": "%s"}}},
                     "status": {"phase": "%s", "capacity": {"storage": "%s"}, "allocatedResourceStatuses": {"storage": "%s"},
                                "conditions": [{"type": "Resizing", "status": "True"}]}}""".formatted(
                            size,
                            request,
                            capacity.isEmpty() ? "Pending" : "Bound",
                            capacity,
                            infeasible ? "ControllerResizeInfeasible" : "");
            server.readStatus = get;
            server.writeStatus = patch;

            Disks.Result result =
                    new Disks(server.resources).grow(server.resources.json().readTree("""
                    {"metadata": {"annotations": {"ashlar.dev/disk-size": "%s"}}, "spec": {"replicas": 2}}""".formatted(size)), 0);

            assertThat(result.status().state()).isEqualTo(state);
            assertThat(result.isTooSmall("store-1")).isEqualTo(state != Disks.State.READY);
            assertThat(result.status().message()).contains(message);
            assertThat(server.requests)
                    .filteredOn(sent -> sent.startsWith("PATCH"))
                    .hasSize(patches)
                    .allMatch(sent -> sent.contains("\"storage\":\"" + size + "\""));
        }
    }

    /** The claim has 1Gi, and requests the wanted 2Gi. The time is 1000, and the timeout ten minutes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # requested | attempted | condition               | patches | state   | message
            2Gi 990     | 2Gi       | ControllerResizeError   | 0       | REFUSED | has failed; about ControllerResizeError
            2Gi 990     | 2Gi       | NodeResizeError         | 0       | REFUSED | has failed; about NodeResizeError
            2Gi 990     | 100Ti     | ControllerResizeError   | 0       | GROWING | has 1Gi
            2Gi 400     | 100Ti     | ControllerResizeError   | 0       | REFUSED | 600 s; about ControllerResizeError
            2Gi 401     | 2Gi       | FileSystemResizePending | 0       | GROWING | about FileSystemResizePending
            2Gi 400     | 2Gi       | FileSystemResizePending | 0       | REFUSED | 600 s; about FileSystemResizePending
            2Gi 401     | ''        | ''                      | 0       | GROWING | has 1Gi
            2Gi 400     | ''        | ''                      | 0       | REFUSED | no resizer has acted in 600 s
            1Gi 0       | ''        | ''                      | 1       | GROWING | has 1Gi
            ''          | ''        | ''                      | 1       | GROWING | has 1Gi
            """)
    void expansions(
            String requested,
            String attempted,
            String condition,
            int patches,
            Disks.State state,
            String message,
            @TempDir Path account)
            throws Exception {
        try (ApiServerStub server = new ApiServerStub(account, "127.0.0.1")) {
            String progress = attempted.isEmpty() ? "" : """
                    , "allocatedResources": {"storage": "%s"},
                    "conditions": [{"type": "%2$s", "status": "True", "message": "about %2$s"}]""".formatted(attempted, condition);
            server.object = """
                    {"metadata": {"annotations": {"status.ashlar.dev/requested": "%s"}},
                     "spec": {"resources": {"requests": {"storage": "2Gi"}}},
                     "status": {"phase": "Bound", "capacity": {"storage": "1Gi"} %s}}""".formatted(requested, progress);

            Disks.Status status = growTo2Gi(server, Map.of()).status();

            assertThat(status.state()).isEqualTo(state);
            assertThat(status.message()).contains(message);
            assertThat(server.requests)
                    .filteredOn(sent -> sent.startsWith("PATCH"))
                    .hasSize(patches)
                    .allMatch(sent -> sent.contains("requested\":\"2Gi 1000\""));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2Gi, READY,   '',      READY,   ''",
        "2Gi, REFUSED, a quota, REFUSED, a quota",
        "2Gi, GROWING, has 1Gi, GROWING, responded with 429",
        "1Gi, READY,   '',      GROWING, responded with 429"
    })
    void failedReadKeepsAFinalStatusOfTheSameSize(
            String size, Disks.State before, String reason, Disks.State state, String message, @TempDir Path account)
            throws Exception {
        try (ApiServerStub server = new ApiServerStub(account, "127.0.0.1")) {
            server.readStatus = 429;

            Disks.Result result = growTo2Gi(server, new Disks.Status(size, before, reason).annotations());

            assertThat(result.status().state()).isEqualTo(state);
            assertThat(result.status().message()).contains(message);
        }
    }

    private static Disks.Result growTo2Gi(ApiServerStub server, Map<String, String> status) throws Exception {
        ObjectNode set = server.resources.json().createObjectNode();
        set.putObject("spec").put("replicas", 1);
        status.forEach(set.withObject("/metadata/annotations").put("ashlar.dev/disk-size", "2Gi")::put);
        return new Disks(server.resources).grow(set, 1_000);
    }
}
