package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.model.insight.UploadStatus;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import java.time.Duration;
import java.util.List;

/** Finds uploads that have too few copies, or none. */
final class UploadCheck {

    /**
     * How long a loss is reported. The catalog forgets a lost upload, so this check cannot tell
     * when it has been replaced.
     */
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    private long knownLosses;
    private long lastLossNanos;

    /**
     * Adds what is wrong, given how many uploads have lost their last copy here since the start.
     */
    void run(List<Finding> findings, UploadStatus status, long losses, long nowNanos) {
        if (status.atRisk() > 0) {
            findings.add(
                    Kind.UPLOADS_AT_RISK.of(
                            "Some uploads have fewer than two copies on nodes that are in service.",
                            "Do not remove a node until they are copied. If this lasts, bring back"
                                    + " the missing nodes, add a node, or enlarge the caches."));
        }
        long newLosses = losses - knownLosses;
        knownLosses = losses;
        if (newLosses > 0) {
            lastLossNanos = nowNanos;
        }
        if (status.orphaned() > 0) {
            findings.add(
                    Kind.UPLOADS_LOST.of(
                            "All nodes that held some of the uploads have left the cluster.",
                            "Let one of them rejoin with its data, or upload the objects again."));
        } else if (losses > 0 && nowNanos - lastLossNanos < REPORTED_FOR.toNanos()) {
            findings.add(
                    Kind.UPLOADS_LOST
                            .of(
                                    "The last copy of some uploads was evicted, or lost with a"
                                            + " disk.",
                                    "Upload them again. They should fill at most half of a cache.")
                            .times(newLosses));
        }
    }
}
