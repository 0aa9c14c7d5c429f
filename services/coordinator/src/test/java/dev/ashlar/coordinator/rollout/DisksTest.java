package dev.ashlar.coordinator.rollout;

import java.nio.file.Path;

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
            2Gi    | 3Gi            | 1Gi      | false      | 200 | 200   | 0       | GROWING | has 1Gi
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
                    {"metadata": {"resourceVersion": "7"}, "spec": {"resources": {"requests": {"storage": "%s"}}},
                     "status": {"phase": "%s", "capacity": {"storage": "%s"}, "allocatedResourceStatuses": {"storage": "%s"},
                                "conditions": [{"type": "Resizing", "status": "True"}]}}""".formatted(
                            request,
                            capacity.isEmpty() ? "Pending" : "Bound",
                            capacity,
                            infeasible ? "ControllerResizeInfeasible" : "");
            server.readStatus = get;
            server.writeStatus = patch;

            Disks.Result result =
                    new Disks(server.resources).grow(server.resources.json().readTree("""
                    {"metadata": {"annotations": {"ashlar.dev/disk-size": "%s"}}, "spec": {"replicas": 2}}""".formatted(size)));

            assertThat(result.status().state()).isEqualTo(state);
            assertThat(result.isTooSmall("store-1")).isEqualTo(state != Disks.State.READY);
            assertThat(result.status().message()).contains(message);
            assertThat(server.requests)
                    .filteredOn(sent -> sent.startsWith("PATCH"))
                    .hasSize(patches)
                    .allMatch(sent -> sent.contains("\"storage\":\"" + size + "\""));
        }
    }
}
