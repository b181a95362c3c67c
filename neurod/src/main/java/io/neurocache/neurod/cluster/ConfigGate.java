package io.neurocache.neurod.cluster;

import java.util.Optional;

/**
 * Notifies the daemon when the log has changed the cluster's configuration or certificates, and
 * holds back leases until the daemon has applied that change.
 *
 * <p>Changes count only from the first lease on. Until then the applied log may be empty, or older
 * than the files that an earlier process has written.
 *
 * <p>The package-private methods are called on Raft's event loop, the others on the daemon's
 * thread.
 */
public final class ConfigGate {
    public static final long NONE = -1;

    private volatile Optional<Runnable> follower = Optional.empty();
    private volatile boolean isCaughtUp;
    private volatile long changedIndex;
    private volatile long enforcedIndex = NONE;

    ConfigGate() {}

    /** Starts to hold back leases. The listener runs for each change, and must not block. */
    public void follow(Runnable onChange) {
        follower = Optional.of(onChange);
    }

    /** Returns whether the applied log has reached the first lease of this process. */
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    /** Returns the index of the last change if it is not active yet, else {@link #NONE}. */
    public long pending() {
        // In this order, so that the change is not one from before the first lease.
        return isCaughtUp && changedIndex > enforcedIndex ? changedIndex : NONE;
    }

    /** Records that the changes up to an index are active, or cannot be used on this node. */
    public void enforced(long index) {
        enforcedIndex = index;
    }

    void changed(long index) {
        if (index != changedIndex) {
            changedIndex = index;
            follower.ifPresent(Runnable::run);
        }
    }

    /** Returns whether a lease counts, whose index has been applied. */
    boolean admits(long index) {
        if (!isCaughtUp) {
            isCaughtUp = true;
            follower.ifPresent(Runnable::run);
        }
        return follower.isEmpty() || enforcedIndex >= Math.min(index, changedIndex);
    }
}
