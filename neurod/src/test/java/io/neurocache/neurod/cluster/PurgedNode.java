package io.neurocache.neurod.cluster;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.KvResult;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.LocalCache;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredHead.Provenance;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.raft.ByteString;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs the production code that carries a purge from the state machine to the slab, in virtual
 * time. Confined to one thread.
 */
final class PurgedNode implements LocalCache, AutoCloseable {
    private static final Freshness FRESH =
            new Freshness(
                    0,
                    0,
                    1L << 40,
                    0,
                    0,
                    0,
                    false,
                    false,
                    Freshness.PurgeState.NONE,
                    false,
                    Freshness.Source.EXPLICIT);

    final EdgeCounters counters = new EdgeCounters();
    final RaftCluster cluster;
    final CacheListener updates;

    /**
     * The log index that a miss would have required of a peer while each purge was being applied.
     */
    final List<Long> demandedOfPeers = new ArrayList<>();

    private final EmbeddedChannel time = new EmbeddedChannel();
    private final KvStateMachine machine;
    private final ResponseStore store;
    private final StoredObjects objects;

    /** Starts a node with the given Raft directory ID and a fully applied log. */
    PurgedNode(Path slab, long directoryId, KvStateMachine machine) throws IOException {
        this(SlabConfig.of(slab, SlabConfig.MIN_SIZE_BYTES), directoryId, machine);
    }

    PurgedNode(SlabConfig slab, long directoryId, KvStateMachine machine) throws IOException {
        this.machine = machine;
        time.freezeTime();
        LoopEnvironment environment =
                new LoopEnvironment(time.eventLoop(), Instant.EPOCH, new SplittableRandom(1));
        FakeClusterAccess access = new FakeClusterAccess();
        cluster = new RaftCluster(access, environment::nanoTime);
        store = ResponseStore.open(slab, LruPolicy::new, Unobserved.EVICTIONS, counters);
        objects = new StoredObjects(store, cluster.activePurges(), counters, 8, environment);
        updates =
                cluster.listener(
                        new EdgeMembership(access, 1, PeerSet.Place.DEFAULT, () -> false, _ -> {}),
                        this,
                        (_, _, _) -> {});
        updates.opened(directoryId, machine.appliedIndex());
        updates.restored(machine.appliedIndex(), machine.purges());
    }

    /** Commits a purge that no node is notified of. Its fields are JSON with single quotes. */
    static KvPurge commit(KvStateMachine machine, String fields) {
        String request = "{'op':'purge','id':1," + fields + "}";
        long index = machine.appliedIndex() + 1;
        KvResult result = machine.apply(index, ByteString.utf8(request.replace('\'', '"')));
        return new KvPurge(index, (EdgeRequest.Purge) Objects.requireNonNull(result.request()));
    }

    /** Commits a purge and applies it. Returns whether it found an object. */
    boolean purge(String fields) {
        boolean isFound = updates.purged(commit(machine, fields));
        updates.applied(machine.appliedIndex());
        return isFound;
    }

    /** Stores an upload, which no origin could replace. */
    void store(String key, String tag) {
        store(key, tag, Provenance.UPLOAD);
    }

    void store(String key, String tag, Provenance provenance) {
        Fields fields = Fields.of("Cache-Tag", tag);
        byte[] meta =
                StoredHead.encode(
                        provenance,
                        0,
                        200,
                        FRESH,
                        SharingTerms.UNRESTRICTED,
                        cluster.appliedIndex(),
                        fields,
                        CompressedCopies.NONE,
                        TagHashes.of(fields));
        long handle = store.slab().writer(CacheKey.bytes(key), meta, 0).commit();
        assertNotEquals(Slab.NONE, handle);
        store.slab().release(handle);
    }

    /** Returns whether the object of a key would be a fresh hit. */
    boolean serves(String key) {
        try (ObjectRef object = objects.variants().acquire(key, 0, Fields.EMPTY)) {
            return object != null
                    && object.head().verdict(cluster.activePurges(), key) == Verdict.CURRENT
                    && object.head().freshness().equals(FRESH);
        }
    }

    Slab slab() {
        return store.slab();
    }

    void pass(Duration duration) {
        time.advanceTimeBy(duration.toNanos(), TimeUnit.NANOSECONDS);
        time.runPendingTasks();
    }

    @Override
    public long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex) {
        return objects.attach(owner, appliedIndex, lastIndex, droppedIndex);
    }

    @Override
    public void applied(long index) {
        objects.applied(index);
    }

    @Override
    public long objectCount() {
        return store.slab().stats().objects();
    }

    @Override
    public void discardBefore(long index) {
        objects.discardBefore(index);
    }

    @Override
    public int apply(long index, Purge purge) {
        demandedOfPeers.add(cluster.lastPurgeIndex());
        return objects.apply(index, purge);
    }

    @Override
    public void prefetch(List<String> names) {
        throw new AssertionError("no purge prefetches");
    }

    @Override
    public void close() throws IOException {
        objects.close();
        store.close();
    }
}
