package io.neurocache.edge.handler.write;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.ObjectCatalog.Known;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.UploadStatus;
import io.neurocache.edge.store.PurgeGuard;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.Variants;
import io.neurocache.slab.SlabWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A background task that replaces lost copies of uploaded objects.
 *
 * <p>Every node makes repeated passes over the cluster's {@linkplain ObjectCatalog catalog}, which
 * lists the nodes that hold each object. If an object has fewer than two {@linkplain #counts
 * available} holders, the highest-ranked node without a copy fetches the object. That node may be
 * out of space, so the other nodes take turns attempting repairs if the number of under-replicated
 * objects does not decrease. Each node copies one object at a time and pauses between copies.
 *
 * <p>A repair cannot resurrect an object that was deleted, purged or overwritten, because it works
 * like an ordinary read. The holder responds only if it has a lease (permission from the leader to
 * serve requests) and has applied every purge that this node knows about. In addition, a {@link
 * PurgeGuard} detects purges during the transfer. A repair also never writes a log entry that could
 * make an old version current.
 *
 * <p>The public methods are thread-safe. The passes run on a worker thread.
 */
public final class UploadRepair implements AutoCloseable {
    private static final int COPIES = 2;
    private static final Duration PASS_PAUSE = Duration.ofSeconds(5);
    private static final Duration BATCH_PAUSE = Duration.ofMillis(250);
    private static final Duration MIN_COPY_PAUSE = Duration.ofMillis(10);

    /**
     * The length of the pause after a copy, per byte copied. It limits the average rate to 25 MB
     * per second.
     */
    private static final long PAUSE_NANOS_PER_BYTE = 40;

    /**
     * The number of passes without progress after which the next node in the ranking attempts the
     * repairs.
     */
    private static final int PASSES_PER_TURN = 6;

    /**
     * The number of passes between checks of this node's own copies. These checks may read from
     * disk, so they run only about once a minute.
     */
    private static final int PASSES_PER_INSPECTION = 12;

    /**
     * How long the copies on an unavailable node are still counted, so that a simple restart does
     * not trigger repairs.
     */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final EdgeContext context;
    private final ResponseStore store;
    private final Variants variants;
    private final UpstreamSelector upstreams;

    private final EventLoopGroup loops;
    private final Worker worker;

    /** When each unavailable node stopped serving or was drained, keyed by member ID. */
    private final Map<Integer, Long> absentNanos = new HashMap<>();

    private volatile UploadStatus status = new UploadStatus(0, 0);
    private long passes;
    private int passesWithoutProgress;
    private int atRiskInLastPass;

    /**
     * The log index that had been applied when the latest pass began, or -1 if that pass has found
     * an uploaded object.
     */
    private long noUploadsIndex = -1;

    // The running totals for the current pass.
    private int atRisk;
    private int orphaned;

    /**
     * Creates a repair task that runs its transfers on the given event loops. It stays idle until
     * {@link #start} is called.
     */
    public UploadRepair(
            EdgeContext context,
            ResponseStore store,
            Variants variants,
            UpstreamSelector upstreams,
            EventLoopGroup loops) {
        this.context = context;
        this.store = store;
        this.variants = variants;
        this.upstreams = upstreams;
        this.loops = loops;
        this.worker = context.environment().worker("edge-repair");
    }

    /** Schedules the first pass. Call this method only once. */
    public void start() {
        scheduleBatch("", PASS_PAUSE);
    }

    /**
     * Returns the counts from the last complete pass, or from the current pass if its counts are
     * already higher. The counts are not updated while this node has no lease.
     */
    public UploadStatus status() {
        return status;
    }

    private void scheduleBatch(String after, Duration pause) {
        var _ = worker.schedule(() -> readBatch(after), pause.toNanos());
    }

    private void readBatch(String after) {
        long applied = context.cluster().appliedIndex();
        if (!context.cluster().isLeased(applied)) {
            scheduleBatch(after, PASS_PAUSE);
            return;
        }
        if (after.isEmpty()) {
            // The catalog changes only through the log, so there is still nothing to repair if the
            // index is the same. List the catalog occasionally anyway, because a failed listing
            // looks like an empty catalog.
            if (applied == noUploadsIndex && passes % PASSES_PER_INSPECTION != 0) {
                endPass();
                return;
            }
            noUploadsIndex = applied;
        }
        context.catalog().list(after, batch -> worker.execute(() -> examine(batch, 0)));
    }

    /**
     * Examines a batch of catalog entries, starting at index {@code from}. If an object needs to be
     * copied, the rest of the batch is examined after the transfer.
     */
    private void examine(List<Known> batch, int from) {
        PeerSet edges = upstreams.peerSet();
        recordAbsences(edges);
        for (int i = from; i < batch.size(); i++) {
            Known upload = batch.get(i);
            if (upload.putIndex() == 0) {
                continue;
            }
            noUploadsIndex = -1;
            Peer source = shouldCopy(upload, edges) ? source(upload, edges) : null;
            if (source != null) {
                publishFindings(atRisk + (lacksCopies(upload) && mustBeKept(upload) ? 1 : 0));
                int next = i + 1;
                EventLoop loop = loops.next();
                loop.execute(
                        () -> new Copy(upload, () -> examine(batch, next)).start(loop, source));
                return;
            }
            count(upload);
        }
        if (batch.size() == ObjectCatalog.MAX_BATCH) {
            publishFindings(atRisk);
            scheduleBatch(batch.getLast().key(), BATCH_PAUSE);
        } else {
            endPass();
        }
    }

    private void recordAbsences(PeerSet edges) {
        Set<Integer> absent = new HashSet<>();
        if (edges.place().weight() == 0) {
            absent.add(edges.self());
        }
        for (Peer peer : edges.all()) {
            if (peer.place().weight() == 0 || !edges.canServe().test(peer.member())) {
                absent.add(peer.member());
            }
        }
        absentNanos.keySet().retainAll(absent);
        absent.forEach(member -> absentNanos.putIfAbsent(member, context.clock().nanoTime()));
    }

    /** Returns whether a node's copies count, because it is in service or was until recently. */
    private boolean counts(int member) {
        Long since = absentNanos.get(member);
        return since == null || context.clock().nanoTime() - since < GRACE.toNanos();
    }

    /**
     * Updates the status in the middle of a pass, because a pass that copies many objects can take
     * hours.
     */
    private void publishFindings(int atRiskSoFar) {
        UploadStatus known = status;
        status =
                new UploadStatus(
                        Math.max(known.atRisk(), atRiskSoFar),
                        Math.max(known.orphaned(), orphaned));
    }

    private void endPass() {
        passes++;
        passesWithoutProgress =
                atRisk == 0 || atRisk < atRiskInLastPass ? 0 : passesWithoutProgress + 1;
        atRiskInLastPass = atRisk;
        status = new UploadStatus(atRisk, orphaned);
        atRisk = 0;
        orphaned = 0;
        scheduleBatch("", PASS_PAUSE);
    }

    /** Returns whether the operator has to be told if an object lacks copies. */
    private boolean mustBeKept(Known upload) {
        // Check the active purges here, because an unavailable holder cannot report that a prefix
        // purge has removed its copy.
        Verdict verdict =
                context.cluster()
                        .activePurges()
                        .verdict(upload.putIndex(), upload.key(), new long[0]);
        return verdict == Verdict.CURRENT && !upload.isExpendable();
    }

    private void count(Known upload) {
        if (!mustBeKept(upload)) {
            return;
        }
        if (upload.holders().isEmpty()) {
            orphaned++;
        } else if (lacksCopies(upload) && !upstreams.peerSet().all().isEmpty()) {
            atRisk++;
        }
    }

    private boolean lacksCopies(Known upload) {
        return upload.holders().stream().filter(this::counts).count() < COPIES;
    }

    private boolean shouldCopy(Known upload, PeerSet edges) {
        boolean isWanted =
                upload.holders().contains(edges.self())
                        ? needsLastingCopy(upload, edges)
                        : lacksCopies(upload) && hasTurn(upload, edges);
        byte[] key = CacheKey.bytes(upload.key());
        // Stay within the space set aside for uploaded objects, because each repair would otherwise
        // evict the result of an earlier repair.
        return isWanted
                && edges.place().weight() > 0
                && store.isWritable(key)
                && store.slab().canSpare(key, upload.size());
    }

    private boolean hasTurn(Known upload, PeerSet edges) {
        Predicate<Peer> isCandidate =
                peer ->
                        edges.canServe().test(peer.member())
                                && !upload.holders().contains(peer.member());
        long candidates = 1 + edges.others().stream().filter(isCandidate).count();
        int rank = edges.rank(upload.key(), isCandidate);
        return rank == 0 || rank == (passesWithoutProgress / PASSES_PER_TURN) % candidates;
    }

    /**
     * Returns whether this node should replace its evictable copy with a long-lived copy, which is
     * evicted only as a last resort. A copy that was fetched for a client can be evicted like any
     * cached page. Because all remaining copies may be evictable, the highest-ranked holder
     * upgrades its copy.
     */
    private boolean needsLastingCopy(Known upload, PeerSet edges) {
        Predicate<Peer> isHolder =
                peer -> upload.holders().contains(peer.member()) && counts(peer.member());
        if (passes % PASSES_PER_INSPECTION != 0 || edges.rank(upload.key(), isHolder) > 0) {
            return false;
        }
        return store.hasEvictable(CacheKey.bytes(upload.key()));
    }

    /**
     * Chooses a responsive holder at random, so that a single faulty holder cannot block every
     * pass. Returns null if no holder responds.
     */
    private @Nullable Peer source(Known upload, PeerSet edges) {
        List<Peer> sources =
                edges.all().stream()
                        .filter(peer -> upload.holders().contains(peer.member()))
                        .filter(peer -> edges.canServe().test(peer.member()))
                        .toList();
        return sources.isEmpty()
                ? null
                : sources.get(context.environment().random().nextInt(sources.size()));
    }

    /** The transfer of a single object, which runs on an event loop. */
    private final class Copy implements UploadDownload.Target {
        private final Known upload;
        private final Runnable resume;
        private final PurgeGuard guard;
        private long receivedBytes;

        Copy(Known upload, Runnable resume) {
            this.upload = upload;
            this.resume = resume;
            this.guard = new PurgeGuard(context.cluster(), variants, upload.key(), 0);
        }

        void start(EventLoop loop, Peer source) {
            new UploadDownload(context, store, upstreams, loop, upload.key(), this)
                    .start(source, new UploadStep(UploadStep.Kind.READ, 0, 0));
        }

        @Override
        public long begin(PeerResponseInfo info, long[] tags) {
            guard.lowerIndex(info.asOfIndex());
            guard.setTags(tags);
            return guard.index();
        }

        @Override
        public void received(long bytes) {
            receivedBytes = bytes;
        }

        @Override
        public boolean store(SlabWriter object, byte[] meta) {
            return variants.publishUpload(object, meta, upload.key(), guard);
        }

        @Override
        public void ended(UploadDownload.Result result) {
            guard.close();
            if (result == UploadDownload.Result.STORED) {
                context.counters().uploadsRepaired.increment();
            } else {
                worker.execute(() -> count(upload));
            }
            long pause = Math.max(MIN_COPY_PAUSE.toNanos(), receivedBytes * PAUSE_NANOS_PER_BYTE);
            var _ = worker.schedule(resume, pause);
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
