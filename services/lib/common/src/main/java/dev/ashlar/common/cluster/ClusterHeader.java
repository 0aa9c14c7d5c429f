package dev.ashlar.common.cluster;

/**
 * The HTTP header in which a request names the cluster that it is meant for. A member of that cluster repeats the id in
 * its response.
 */
public final class ClusterHeader {
    public static final String NAME = "Ashlar-Cluster";

    /**
     * Value of the header when a member of another cluster refuses the request. That member does not reveal its cluster
     * id before it has checked a token.
     */
    public static final String OTHER = "other";

    /**
     * The header in which a store or coordinator states its name and its advertised address. A response
     * that refuses that sender has this header too, in addition to the value {@link #OTHER}.
     */
    public static final String SENDER = "Ashlar-Sender";

    private ClusterHeader() {}
}
