package io.neurocache.neurod.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Notifies the daemon when a Raft log entry changes the cluster's configuration or certificates,
 * and withholds new leases until the daemon has activated the change. A lease is the node's
 * time-limited permission to serve from its cache.
 *
 * <p>No change is reported as pending until the first lease arrives. Before that, the replicated
 * state may be empty, or older than the files that the node wrote before it restarted.
 *
 * <p>The package-private methods are called on Raft's event loop, and the public methods on the
 * daemon's thread.
 */
public final class ConfigGate {
    public static final long NONE = -1;

    /**
     * How long a node with an older copy of its data waits for the cluster. The daemon looks every
     * few seconds, so the sites open within a minute.
     */
    private static final Duration OLDER_COPY_WAIT = Duration.ofSeconds(55);

    private final LongSupplier nanoClock;

    /** When the node found that its data is an older copy, if it has. */
    private volatile OptionalLong rolledBackNanos = OptionalLong.empty();

    private volatile Optional<Runnable> follower = Optional.empty();
    private volatile boolean isCaughtUp;
    private volatile long changedIndex;
    private volatile long enforcedIndex = NONE;

    ConfigGate(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Returns whether the node should wait for the cluster instead of serving with the
     * configuration on its disk, which the cluster may have replaced. The wait is limited, because
     * all nodes may have been restored together.
     */
    public boolean distrustsOwnCopy() {
        OptionalLong since = rolledBackNanos;
        return since.isPresent()
                && nanoClock.getAsLong() - since.getAsLong() < OLDER_COPY_WAIT.toNanos();
    }

    void rolledBack() {
        rolledBackNanos = OptionalLong.of(nanoClock.getAsLong());
    }

    /**
     * Registers the daemon's listener and starts withholding leases. The listener is called for
     * each change and must not block.
     */
    public void follow(Runnable onChange) {
        follower = Optional.of(onChange);
    }

    /**
     * Returns whether the log has been applied up to the first lease that this process was granted.
     */
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    /**
     * Returns the log index of the latest change if the daemon has yet to activate it, or {@link
     * #NONE} otherwise.
     */
    public long pending() {
        // Read isCaughtUp first, so that changedIndex cannot be an outdated value from before the
        // first lease.
        return isCaughtUp && changedIndex > enforcedIndex ? changedIndex : NONE;
    }

    /**
     * Records that the daemon has handled all changes up to the given log index, either by
     * activating them or by finding that this node cannot use them.
     */
    public void enforced(long index) {
        enforcedIndex = index;
    }

    void changed(long index) {
        if (index != changedIndex) {
            changedIndex = index;
            follower.ifPresent(Runnable::run);
        }
    }

    /**
     * Returns whether a lease granted at the given log index may take effect. The log must already
     * have been applied up to that index.
     */
    boolean admits(long index) {
        if (!isCaughtUp) {
            isCaughtUp = true;
            follower.ifPresent(Runnable::run);
        }
        return follower.isEmpty() || enforcedIndex >= Math.min(index, changedIndex);
    }
}
