package io.neurocache.neurod.cluster.join;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock in the key-value store that makes nodes leave the cluster one at a time. Without it, two
 * nodes could each rely on the other's copy of an upload, and then delete both copies.
 *
 * <p>The lock becomes free when its holder releases it or is no longer a member. It also expires,
 * in case the holder has crashed. An instance serves one attempt to leave, on a single thread.
 */
final class LeaveLock {
    /** This is much longer than an attempt to leave can take, to allow for clock differences. */
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(LeaveLock.class);
    private static final String KEY = "neurocache/leaving";

    private final ClusterStore store;
    private final InstantSource clock;
    private final int node;
    private final ByteString ownClaim;

    /** The JSON value that is stored while a node holds the lock. */
    private record Claim(int node, long expiresMs) {}

    LeaveLock(ClusterStore store, InstantSource clock, int node) {
        this.store = store;
        this.clock = clock;
        this.node = node;
        this.ownClaim =
                ByteString.utf8(
                        AdminJson.write(new Claim(node, clock.millis() + LIFETIME.toMillis())));
    }

    /**
     * Claims the lock if it is free. Returns true only once the claim has reached this node's
     * replica, which then also reflects the removal of every node that left earlier.
     *
     * @param members the IDs of the cluster's current members
     */
    boolean tryAcquire(List<Integer> members) throws IOException, InterruptedException {
        Content stored = store.read(KEY);
        return isAvailable(ClusterStore.text(stored), members)
                && store.replace(KEY, stored, ownClaim)
                && store.read(KEY).equals(new Content.Value(ownClaim));
    }

    private boolean isAvailable(String stored, List<Integer> members) throws IOException {
        if (stored.isEmpty()) {
            return true;
        }
        Claim claim = AdminJson.read(stored, Claim.class);
        return claim.node == node
                || !members.contains(claim.node)
                || claim.expiresMs <= clock.millis();
    }

    /**
     * Releases the lock if this attempt holds it. If the write fails, the lock is left to expire.
     */
    void release() throws InterruptedException {
        try {
            var _ = store.replace(KEY, new Content.Value(ownClaim), ByteString.EMPTY);
        } catch (IOException e) {
            LOG.debug("cannot release the lock for leaving the cluster: {}", e.getMessage());
        }
    }
}
