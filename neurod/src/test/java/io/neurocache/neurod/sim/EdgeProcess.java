package io.neurocache.neurod.sim;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Cluster.Outcome;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.neurod.cluster.ClusterRig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One process of an edge, with everything that is lost in a crash. Uses the real {@code
 * RaftCluster} with its lease and active purges, around a model of the slab and the cache. Confined
 * to one thread.
 */
final class EdgeProcess {
    private static final long[] NO_TAGS = {};

    private final EdgeCluster edges;
    private final int id;
    private final Slab slab;
    private final Cluster cluster;
    private final ActivePurges activePurges;
    private final Walks walks;
    private final ClusterRig clusterRig;

    private final Map<String, List<Pending>> pending = new HashMap<>();

    /**
     * Creates a process with the contents of the slab, and a way to send requests to the leader.
     */
    EdgeProcess(
            EdgeCluster edges, int id, BiConsumer<LongFunction<Request>, Consumer<Reply>> leader) {
        this.edges = edges;
        this.id = id;
        slab = edges.slab(id);
        Duration lease = Duration.ofNanos(edges.leaseNanos());
        clusterRig =
                new ClusterRig(
                        id,
                        slab.checkpoint(),
                        slab.bootId(),
                        () -> edges.hosts.nanoTime(id),
                        leader,
                        this::applyPurge);
        cluster = clusterRig.cluster();
        activePurges = cluster.activePurges();
        walks = new Walks(edges, id, activePurges);
    }

    /** Returns the side of the edge that its server calls. */
    CacheListener listener() {
        return clusterRig.listener();
    }

    /** Starts the work in the background, once the server has started. */
    void start() {
        if (edges.plan.settles()) {
            walks.walk();
            checkpoint();
        }
    }

    /** Saves the purge checkpoint periodically. */
    private void checkpoint() {

        edges.hosts.after(id, 1 + edges.plan.leaseMicros() / 2, this::checkpoint);
    }

    /** Shuts down gracefully: closes the slab and saves the checkpoint. */
    void stop() {
        long settledIndex = walks.settledIndex(cluster.appliedIndex());
        slab.close();
    }

    long appliedIndex() {
        return cluster.appliedIndex();
    }

    /** Whether it holds a lease. */
    boolean isLeased() {
        return cluster.isLeased(cluster.appliedIndex());
    }

    private void trace(String message) {
        if (edges.hosts.isTraced()) {
            edges.hosts.trace("n" + id + " " + message);
        }
    }

    // Purges.

    /** Purges objects on all edges. The callback is not called if the outcome is unknown. */
    void purge(Purge purge, LongConsumer done) {
        cluster.purge(
                purge,
                outcome -> {
                    if (outcome instanceof Outcome.Done(long index, boolean _)) {
                        done.accept(index);
                    }
                });
    }

    /** Applies an active purge to the slab. Only hard purges of keys take effect immediately. */
    private int applyPurge(long index, Purge purge) {
        if (purge.target() != Purge.Target.KEYS || purge.isSoft()) {
            return 0;
        }
        trace("purges " + purge.names() + " at index " + index);
        int removed = 0;
        for (String name : purge.names()) {
            removed += slab.removeOlderThan(name, index) ? 1 : 0;
            pending.getOrDefault(name, List.of()).forEach(each -> each.purgeIndex = index);
        }
        return removed;
    }

    // Readers.

    /** Handles a read, possibly for the second time. */
    void read(Read read) {
        long seenIndex = cluster.appliedIndex();
        Stored found = slab.get(read.key().name());
        if (found == null) {
            edges.step(id, () -> fetch(read));
        } else {
            edges.step(id, () -> check(read, found, seenIndex));
        }
    }

    private void check(Read read, Stored found, long seenIndex) {
        Verdict verdict = verdict(read.key(), found);
        edges.step(id, () -> serve(read, found, verdict, cluster.isLeased(seenIndex)));
    }

    /** Returns the stricter verdict of the active purges and the one saved in the slab. */
    private Verdict verdict(Key key, Stored found) {
        Verdict verdict = activePurges.verdict(found.asOfIndex(), key.name(), found.tags());
        return verdict.compareTo(found.savedVerdict()) >= 0 ? verdict : found.savedVerdict();
    }

    private void serve(Read read, Stored found, Verdict verdict, boolean isLeased) {
        if (isLeased && verdict == Verdict.CURRENT) {
            edges.hit(read, found.content());
        } else if (isLeased && verdict == Verdict.SOFT_PURGED && read.takesStale()) {
            edges.staleHit(read, found.content());
        } else if (!isLeased && isLeased()) {
            // A lease was granted in the meantime, perhaps with a purge that the lookup has missed.
            read(read);
        } else {
            fetch(read);
        }
    }

    /** Fetches the object or joins a fetch in progress. */
    private void fetch(Read read) {
        boolean isLeased = isLeased();
        if (!isLeased) {
            edges.counts.unleased++;
        }
        Pending other = inFlight(read.key());
        if (other == null) {
            start(read);
        } else if (isLeased || other.moment > read.invoked()) {
            edges.counts.joins++;
            other.joined.add(read);
        } else {
            // The fetch may have started before a purge that this edge missed. The next one has
            // not.
            other.deferred.add(read);
        }
    }

    private void start(Read read) {
        Pending fill = begin(read.key(), true);
        fill.initiator = read;
        if (read.key().isPut()) {
            copy(fill);
        } else {
            edges.counts.fills++;
            edges.askOrigin(this, id, fill);
        }
    }

    /** Returns a fetch that no purge covers, as far as is known before the response's tags are. */
    private @Nullable Pending inFlight(Key key) {
        for (Pending each : pending.getOrDefault(key.name(), List.of())) {
            boolean isSuperseded =
                    each.purgeIndex > 0
                            || activePurges.verdict(each.startIndex, key.name(), NO_TAGS)
                                    != Verdict.CURRENT;
            if (each.isJoinable && !isSuperseded) {
                return each;
            }
        }
        return null;
    }

    private Pending begin(Key key, boolean isJoinable) {
        Pending pendingFill =
                new Pending(
                        key,
                        cluster.appliedIndex(),
                        cluster.lastPurgeIndex(),
                        edges.moment(),
                        isJoinable);
        pending.computeIfAbsent(key.name(), _ -> new ArrayList<>()).add(pendingFill);
        return pendingFill;
    }

    private void end(Pending fill) {
        fill.isDone = true;
        pending.getOrDefault(fill.key.name(), List.of()).remove(fill);
    }

    /** Handles a response from the origin. */
    void filled(Pending fill, int version, long[] tags) {
        long asOfIndex = fill.startIndex;
        finish(fill, new Stored(version, asOfIndex, tags));
    }

    /**
     * The initiator gets the response in any case. Requests that joined may have arrived after a
     * purge, so they get it only if no purge covers it.
     */
    private void finish(Pending fill, Stored stored) {
        end(fill);
        boolean isShared = publish(fill, stored);
        if (fill.initiator != null) {
            edges.fetched(fill.initiator, stored.content());
        }
        for (Read each : fill.joined) {
            if (isShared) {
                edges.fetched(each, stored.content());
            } else {
                read(each);
            }
        }
        fill.deferred.forEach(this::read);
    }

    /** Stores a response unless it is covered by a purge that was applied during the fetch. */
    private boolean publish(Pending done, Stored stored) {
        String name = done.key.name();
        if (done.purgeIndex > stored.asOfIndex()
                || activePurges.verdict(stored.asOfIndex(), name, stored.tags())
                        != Verdict.CURRENT) {
            return false;
        }
        trace("stores " + stored + " as " + name);
        edges.counts.published++;
        slab.put(name, stored);
        return true;
    }

    // Objects without an origin.

    private void copy(Pending fill) {
        int peer = edges.anyPeer(id);
        edges.send(id, peer, process -> process.sendCopy(this, id, fill));
        edges.hosts.after(
                id,
                edges.retryMicros(),
                () -> {
                    if (!fill.isDone) {
                        end(fill);
                        fill.deferred.forEach(this::read);
                    }
                });
    }

    /** Sends a copy of an object to another edge. */
    private void sendCopy(EdgeProcess requester, int from, Pending fill) {
        long asOf = cluster.appliedIndex();
        Stored found = slab.get(fill.key.name());
        if (found == null || asOf < fill.lastPurgeIndex) {
            return;
        }
        edges.step(
                id,
                () -> {
                    Verdict verdict = verdict(fill.key, found);
                    edges.step(
                            id,
                            () -> {
                                if (verdict == Verdict.CURRENT && cluster.isLeased(asOf)) {
                                    edges.send(
                                            id,
                                            from,
                                            process -> process.copied(requester, fill, found));
                                }
                            });
                });
    }

    /** Stores a copy from another edge. Its index is from before the origin was contacted. */
    private void copied(EdgeProcess requester, Pending fill, Stored found) {
        if (requester != this || fill.isDone) {
            return;
        }
        edges.counts.copies++;
        long asOfIndex = Math.min(fill.startIndex, found.asOfIndex());
        finish(fill, new Stored(found.content(), asOfIndex, NO_TAGS));
    }

    /** Handles a PUT request. */
    void put(Key key, int content, Runnable done) {
        Pending staged = begin(key, false);
        purge(
                Purge.key(key.name()),
                index -> {
                    end(staged);
                    publish(staged, new Stored(content, index, NO_TAGS));
                    done.run();
                });
    }

    /** Evicts an object. */
    void evict(Key key) {
        slab.remove(key.name());
    }
}
