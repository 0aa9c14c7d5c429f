package dev.ashlar.common.cluster;

import java.util.List;

/**
 * A store as the coordinator knows it. {@code state} is the word of a {@link StoreState}; the addresses are host:port;
 * {@code load} is {@link StoreLoad#UNKNOWN} when nobody has told it.
 */
public record StoreInfo(
        String name,
        String diskId,
        String zone,
        String state,
        long incarnation,
        String httpAddress,
        String peerAddress,
        String version,
        long lastSeenMsAgo,
        int leaders,
        int replicas,
        long dataBytes,
        List<String> alarms,
        StoreLoad load) {
    public StoreInfo {
        load = load == null ? StoreLoad.UNKNOWN : load;
    }

    /** A store whose load is unknown. */
    public StoreInfo(
            String name,
            String diskId,
            String zone,
            String state,
            long incarnation,
            String httpAddress,
            String peerAddress,
            String version,
            long lastSeenMsAgo,
            int leaders,
            int replicas,
            long dataBytes,
            List<String> alarms) {
        this(
                name,
                diskId,
                zone,
                state,
                incarnation,
                httpAddress,
                peerAddress,
                version,
                lastSeenMsAgo,
                leaders,
                replicas,
                dataBytes,
                alarms,
                null);
    }

    /** A copy without what changes all the time: the time since the last heartbeat is 0, or -1 without one. */
    public StoreInfo atRest() {
        return new StoreInfo(
                name,
                diskId,
                zone,
                state,
                incarnation,
                httpAddress,
                peerAddress,
                version,
                Math.min(0, lastSeenMsAgo),
                leaders,
                replicas,
                dataBytes,
                alarms);
    }

    /** A copy with another time since the last heartbeat, -1 when the sender has received none. */
    public StoreInfo withLastSeenMsAgo(long ms) {
        return new StoreInfo(
                name,
                diskId,
                zone,
                state,
                incarnation,
                httpAddress,
                peerAddress,
                version,
                ms,
                leaders,
                replicas,
                dataBytes,
                alarms,
                load);
    }
}
