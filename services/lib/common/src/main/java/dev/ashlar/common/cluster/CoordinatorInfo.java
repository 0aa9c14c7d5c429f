package dev.ashlar.common.cluster;

/**
 * A coordinator.
 *
 * @param leader whether it leads the coordinators' group
 * @param silent whether it does not answer the others
 */
public record CoordinatorInfo(String name, String httpAddress, boolean leader, boolean silent) {
    /** A coordinator that answers. */
    public CoordinatorInfo(String name, String httpAddress, boolean leader) {
        this(name, httpAddress, leader, false);
    }
}
