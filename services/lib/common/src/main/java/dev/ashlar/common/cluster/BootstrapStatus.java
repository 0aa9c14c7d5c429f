package dev.ashlar.common.cluster;

import java.util.List;

/**
 * State of a coordinator: {@code GET /internal/v1/bootstrap}. {@code members} are the ids (name.diskid) of the initial
 * members of its group, empty while it has no state. {@code dataFormat} is the newest data format that it reads, 0 from
 * a version that does not report it. {@code replica} is the replica id with which a coordinator with an empty disk asks
 * to join, 0 for a founding member. {@code marks} are empty unless the request has {@code ?marks=true}.
 * {@code voters} are the ids of the voters, and empty unless this coordinator knows that their last change is committed.
 */
public record BootstrapStatus(
        String name,
        String diskId,
        String peerAddress,
        String httpAddress,
        String clusterId,
        List<String> members,
        int dataFormat,
        long replica,
        ProcessReport process,
        List<DiskMark> marks,
        List<String> voters) {

    public BootstrapStatus {
        process = process == null ? ProcessReport.UNKNOWN : process;
        marks = marks == null ? List.of() : List.copyOf(marks);
        voters = voters == null ? List.of() : List.copyOf(voters);
    }
}
