package dev.ashlar.common.cluster;

import java.util.List;

/**
 * A store as the coordinator knows it. {@code state} is the word of a {@link StoreState}, {@code phase} that of a
 * {@link Phase}; the addresses are host:port; {@code load} is {@link StoreLoad#UNKNOWN} when nobody has reported it.
 *
 * @param phaseReason for people: for whom the store waits, or why it is down; may be empty
 * @param lagEntries committed log entries that the slowest replica of the store had not applied at its last heartbeat
 * @param capacityBytes {@code dataBytes} plus the free space of the disk; 0 when unknown
 * @param intent serve, drain or decommission: the order that stands, also while the store is down; empty when unknown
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
        StoreLoad load,
        String phase,
        String phaseReason,
        long lagEntries,
        long capacityBytes,
        String intent) {

    /** A missing phase, as in an old {@code map.json}, is derived from the state. */
    public StoreInfo {
        load = load == null ? StoreLoad.UNKNOWN : load;
        intent = intent == null ? "" : intent;
        phaseReason = phaseReason == null ? "" : phaseReason;
        if (phase == null || phase.isEmpty()) {
            StoreState agreed = StoreState.of(state);
            phase = (agreed == StoreState.DOWN || agreed == StoreState.LOST ? Phase.DOWN : Phase.SERVING).word();
        }
    }

    /** A store whose intent is unknown. */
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
            List<String> alarms,
            StoreLoad load,
            String phase,
            String phaseReason,
            long lagEntries,
            long capacityBytes) {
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
                load,
                phase,
                phaseReason,
                lagEntries,
                capacityBytes,
                "");
    }

    /**
     * A copy without the fields that change all the time: load, lag and capacity are cleared, and the time since the
     * last heartbeat is 0, or -1 if there was no heartbeat.
     */
    public StoreInfo atRest() {
        return withoutFigures(Math.min(0, lastSeenMsAgo), phase, phaseReason);
    }

    /**
     * A copy for a store to pass on. That store receives no heartbeats, so it has no current figures.
     *
     * @param current whether a coordinator has confirmed the phase lately
     */
    public StoreInfo secondHand(boolean current) {
        return current ? withoutFigures(-1, phase, phaseReason) : withoutFigures(-1, Phase.UNKNOWN.word(), "");
    }

    private StoreInfo withoutFigures(long seenMsAgo, String newPhase, String reason) {
        return new StoreInfo(
                name,
                diskId,
                zone,
                state,
                incarnation,
                httpAddress,
                peerAddress,
                version,
                seenMsAgo,
                leaders,
                replicas,
                dataBytes,
                alarms,
                null,
                newPhase,
                reason,
                0,
                0,
                intent);
    }
}
