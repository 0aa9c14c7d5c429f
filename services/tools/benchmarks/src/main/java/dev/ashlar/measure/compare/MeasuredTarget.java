package dev.ashlar.measure.compare;

import dev.ashlar.bench.load.Target;
import dev.ashlar.measure.process.Cluster;

/** A target and the cluster behind it; two contestants may share one cluster and ask it by different protocols. */
record MeasuredTarget(Target target, Cluster cluster) {
    String name() {
        return target.name();
    }
}
