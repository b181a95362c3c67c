package io.neurocache.base.staleness;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Combines the {@link ChangeEvidence} from all clients, while limiting how much one client can
 * affect the others. Without a limit, a client could hide outdated responses by requesting many
 * unchanged objects, or suspend stale responses for everyone by requesting many changed ones.
 *
 * <p>Each client has a leaky bucket, which fills when the client contributes to the shared evidence
 * and drains when other clients do. A client whose bucket is full gets a private copy of the
 * evidence. That copy is updated with the shared results and with all of the client's own results,
 * and it determines what the client is served. The tolerance therefore also holds for a proxy or a
 * crawler that sends most of the traffic.
 *
 * <p>The limit takes effect once a second client has been seen. This class is not thread-safe.
 */
final class EvidencePool {
    static final int BYTES = 1 + ChangeEvidence.BYTES;

    /** The capacity of a bucket, measured in revalidations that found no change. */
    private static final double BURST = 32;

    /** The amount by which one client's contribution drains every other client's bucket. */
    private static final double DRAIN = 0.25;

    /** The maximum number of buckets. If another one is needed, the emptiest is discarded. */
    private static final int MAX_BUCKETS = 8;

    /**
     * The maximum amount that one changed object adds to a bucket. Without this cap, the amount
     * would be infinite if the tolerance were zero.
     */
    private static final double MAX_CHANGE_COST = 1_000;

    private final ChangeEvidence shared = new ChangeEvidence();
    private final List<Bucket> buckets = new ArrayList<>();
    private boolean hasSeveralClients;

    /** A client's recent contributions, and its private evidence if it has exceeded the limit. */
    private static final class Bucket {
        final long client;
        double level;
        @Nullable ChangeEvidence own;

        Bucket(long client) {
            this.client = client;
        }
    }

    /** Returns the evidence that applies to a client's requests. */
    ChangeEvidence of(long client) {
        Bucket bucket = find(client);
        return bucket == null || bucket.own == null ? shared : bucket.own;
    }

    /**
     * Returns the number of clients that are being tracked, each of which may have a private copy
     * of the evidence.
     */
    int trackedClients() {
        return buckets.size();
    }

    void record(Revalidation result, double tolerance) {
        // A change costs more, because it takes about 1 / tolerance unchanged objects to offset it.
        double cost = result.isChanged() ? Math.min(1 / tolerance, MAX_CHANGE_COST) : 1;
        List<Bucket> full = new ArrayList<>();
        for (long client : result.clients()) {
            Bucket bucket = bucketOf(client);
            // Check the bucket's level before adding the cost. Revalidations that find a change
            // cost more, so they would otherwise be left out of the shared estimates more often,
            // and objects would appear to change less often than they do.
            if (bucket.level < BURST) {
                charge(bucket, hasSeveralClients ? cost : 0);
            } else {
                bucket.own = bucket.own == null ? shared.copy() : bucket.own;
                full.add(bucket);
            }
        }
        int admitted = result.clients().size() - full.size();
        if (admitted > 0) {
            shared.record(result, admitted, tolerance);
        }
        for (Bucket bucket : buckets) {
            int clients = admitted + (full.contains(bucket) ? 1 : 0);
            if (bucket.own != null && clients > 0) {
                bucket.own.record(result, clients, tolerance);
            }
        }
    }

    private void charge(Bucket contributor, double cost) {
        for (Bucket bucket : buckets) {
            bucket.level += bucket.client == contributor.client ? cost : -DRAIN;
        }
        buckets.removeIf(bucket -> bucket.level < 0);
    }

    private Bucket bucketOf(long client) {
        Bucket bucket = find(client);
        if (bucket == null) {
            hasSeveralClients |= !buckets.isEmpty();
            if (buckets.size() == MAX_BUCKETS) {
                buckets.remove(
                        Collections.min(buckets, Comparator.comparingDouble(each -> each.level)));
            }
            bucket = new Bucket(client);
            buckets.add(bucket);
        }
        return bucket;
    }

    private @Nullable Bucket find(long client) {
        for (Bucket bucket : buckets) {
            if (bucket.client == client) {
                return bucket;
            }
        }
        return null;
    }

    /**
     * Writes the shared evidence. The buckets are left out, so that client IDs are not saved to
     * disk.
     */
    void writeTo(ByteBuffer out) {
        shared.writeTo(out.put((byte) (hasSeveralClients ? 1 : 0)));
    }

    /** Reads the output of {@link #writeTo} and returns whether the values are valid. */
    boolean readFrom(ByteBuffer in) {
        hasSeveralClients = in.get() != 0;
        return shared.readFrom(in);
    }
}
