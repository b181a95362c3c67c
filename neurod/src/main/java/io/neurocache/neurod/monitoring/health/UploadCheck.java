package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.model.insight.UploadStatus;
import io.neurocache.neurod.monitoring.health.Finding.Kind;
import java.time.Duration;
import java.util.List;

/**
 * A health check that detects uploaded objects that have too few copies or have been lost entirely.
 */
final class UploadCheck {

    /**
     * How long a loss is reported. The period is fixed because the cluster keeps no record of a
     * lost object, so this check cannot detect when the object has been uploaded again.
     */
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    private long knownLosses;
    private long lastLossNanos;

    /**
     * Adds a finding for each current problem.
     *
     * @param losses the number of uploaded objects whose last copy this node has lost since it
     *     started
     */
    void run(List<Finding> findings, UploadStatus status, long losses, long nowNanos) {
        if (status.atRisk() > 0) {
            findings.add(
                    Kind.UPLOADS_AT_RISK.of(
                            "Some uploads have fewer than two copies on nodes that are in service.",
                            "Do not remove a node until the uploads have been copied. If the"
                                + " problem persists, bring back the missing nodes, add a node, or"
                                + " enlarge the caches."));
        }
        long newLosses = losses - knownLosses;
        knownLosses = losses;
        if (newLosses > 0) {
            lastLossNanos = nowNanos;
        }
        if (status.orphaned() > 0) {
            findings.add(
                    Kind.UPLOADS_LOST.of(
                            "Some uploads are unavailable because all nodes that held them have"
                                    + " left the cluster.",
                            "Upload the objects again or delete them. Alternatively, a node that"
                                    + " held the objects can rejoin with its data to restore them,"
                                    + " unless it was removed by neuroctl cluster recover."));
        } else if (losses > 0 && nowNanos - lastLossNanos < REPORTED_FOR.toNanos()) {
            findings.add(
                    Kind.UPLOADS_LOST
                            .of(
                                    "Some uploads are gone because their last copy was lost in a"
                                            + " disk or power failure.",
                                    "Check the cache disks, and upload the objects again.")
                            .times(newLosses));
        }
    }
}
