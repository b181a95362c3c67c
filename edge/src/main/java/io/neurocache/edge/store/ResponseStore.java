package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.eviction.EvictionListener;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.slab.ObjectListener;
import io.neurocache.slab.Reclaimer;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabException;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores responses in a {@link Slab} (a memory-mapped cache file) and uses an eviction policy to
 * free space for new responses.
 *
 * <p>Within this package, objects are identified by raw slab handles, which are reference-counted
 * manually. All other code uses {@link ObjectRef}, and {@code ArchitectureTest} verifies that it
 * cannot obtain a handle.
 *
 * <p>This class is thread-safe.
 */
public final class ResponseStore implements AutoCloseable {
    /**
     * How long a request waits for a disk write. After this timeout, the response is sent anyway
     * and might not be stored.
     */
    static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);

    /** How long an upload waits for a disk write before it fails. */
    static final Duration UPLOAD_WRITE_TIMEOUT = Duration.ofSeconds(30);

    private static final int RECENCY_BUCKETS = 4096;
    private static final int COPY_BUFFER_BYTES = 64 * 1024;

    final Set<BodyWriter> bodyWriters = ConcurrentHashMap.newKeySet();
    final LongAdder unwrittenBytes = new LongAdder();

    private static final long MAX_ADMISSION_WINDOW_BYTES = 1L << 30;

    private final Slab slab;
    private final Pins pins;
    private final Evictor evictor;
    private final long admissionWindowBytes;

    private ResponseStore(Slab slab, Evictor evictor) {
        this.slab = slab;
        this.evictor = evictor;
        this.admissionWindowBytes =
                Math.min(slab.stats().dataBytes() / 8, MAX_ADMISSION_WINDOW_BYTES);
        this.pins = new Pins(slab.stats().dataBytes(), slab.maxBodyBytes());
    }

    /**
     * Opens the slab and recovers the objects that it contains.
     *
     * @param policy creates the eviction policy, given the per-object storage in which the policy
     *     keeps its state
     * @param listener the listener to notify of evictions
     * @throws IOException if the file cannot be read or written. The exception is a {@link
     *     SlabException} if the cause is disk space, permissions or the file's format.
     */
    public static ResponseStore open(
            SlabConfig config,
            Function<ObjectWords, EvictionPolicy> policy,
            EvictionListener listener,
            EdgeCounters counters)
            throws IOException {
        Evictor evictor = new Evictor(listener, counters);
        Slab slab = Slab.open(config, evictor);
        evictor.start(slab, policy.apply(new SlabWords(slab)));
        slab.addListener(evictor);
        return new ResponseStore(slab, evictor);
    }

    /**
     * Limits the space used by responses whose keys are owned by other nodes; see {@link Copies}.
     */
    public void limitCopies(Predicate<String> isOwnedByPeer) {
        Copies copies = new Copies(this, isOwnedByPeer);
        slab.addKeyListener(copies);
        evictor.copyInstead = copies::victim;
    }

    /** Sets up the threads that perform disk I/O for the event loops. Must be called only once. */
    public void startDiskThreads(EdgeEnvironment environment) {
        evictor.disks = new DiskThreads(slab, environment, evictor.counters);
        slab.removeCorruptBy(this::discard);
    }

    DiskThreads disks() {
        return Objects.requireNonNull(evictor.disks, "the disk threads have not been started");
    }

    DiskThreads.Lane writers(byte[] key) {
        return disks().writers(slab.volumeFor(key));
    }

    /**
     * Returns whether the key's disk can accept writes, meaning that it has neither failed nor
     * fallen behind.
     */
    public boolean isWritable(byte[] key) {
        return slab.volumeFor(key).failure() == null && !writers(key).isBehind();
    }

    /**
     * Applies a change to a key on a disk thread. The {@code then} action runs exactly once on the
     * calling event loop, as soon as the change completes or times out.
     */
    public void change(byte[] key, Runnable change, EventLoop loop, Runnable then) {
        AtomicBoolean hasRun = new AtomicBoolean();
        Runnable once =
                () -> {
                    if (!hasRun.getAndSet(true)) {
                        then.run();
                    }
                };
        writers(key).execute(change, loop, once, WRITE_TIMEOUT, once);
    }

    /**
     * Hides an object from lookups and schedules its removal on a disk thread. The caller must hold
     * a reference to the object.
     */
    void discard(long handle) {
        if (!slab.isLost(handle) && slab.markDiscarded(handle)) {
            slab.retain(handle);
            disks().writers(slab.volumeOf(handle))
                    .execute(() -> slab.testAndRelease(handle, slab::remove));
        }
    }

    /**
     * Starts loading a byte range of the slab if it is not in memory. Returns true if the caller
     * must wait, in which case {@code again} runs later on the event loop.
     */
    public boolean startLoading(long offset, int bytes, EventLoop loop, Runnable again) {
        if (slab.isLost(offset) || slab.isLoaded(offset, bytes)) {
            return false;
        }
        disks().read(slab.volumeOf(offset), () -> slab.load(offset, bytes), loop, again);
        return true;
    }

    /**
     * Returns the slab keys of the unpublished uploads that were found when the store was opened.
     */
    List<byte[]> stagedKeys() {
        return List.copyOf(evictor.stagedKeys);
    }

    /** Returns the tracker for objects that cannot be evicted because clients are using them. */
    public Pins pins() {
        return pins;
    }

    public Slab slab() {
        return slab;
    }

    /** Returns whether no objects are stored. */
    public boolean isEmpty() {
        return slab.isEmpty();
    }

    /**
     * Sets the listener that is called when any volume fails. The restrictions of {@link
     * Volume#onFailure} apply.
     */
    public void onDiskFailure(Runnable listener) {
        slab.volumes().forEach(volume -> volume.onFailure(listener));
    }

    /**
     * Looks up a response by its slab key, without checking the response for corruption. Returns a
     * reference that the caller must close, or null if there is no such response. This method may
     * block on disk I/O.
     */
    public @Nullable ObjectRef acquire(byte[] key) {
        return adopt(slab.acquire(key));
    }

    /**
     * Visits each object's slab key and the time when it was written, in milliseconds since the
     * Unix epoch. This method may block on disk I/O.
     */
    public void forEachKey(ObjLongConsumer<byte[]> visitor) {
        slab.forEach(handle -> visitor.accept(slab.key(handle), slab.storedAtMillis(handle)));
    }

    /**
     * Wraps a handle in an {@link ObjectRef}, taking ownership of it. Returns null for {@link
     * Slab#NONE}. If the object's metadata cannot be decoded, releases the handle and returns null.
     */
    @Nullable ObjectRef adopt(long handle) {
        if (handle == Slab.NONE) {
            return null;
        }
        StoredHead head = head(handle);
        if (head == null) {
            slab.release(handle);
            return null;
        }
        return new ObjectRef(this, handle, head);
    }

    /**
     * Returns whether the key has an object that is not protected from eviction. This method may
     * block on disk I/O.
     */
    public boolean hasEvictable(byte[] key) {
        return slab.volumeFor(key)
                .guard(() ->
                        slab.testAndRelease(slab.acquire(key), handle -> !slab.isSpared(handle)));
    }

    /**
     * Looks up an object for serving, and returns {@link Slab#NONE} unless it {@linkplain #isIntact
     * is intact}.
     */
    long acquireIntact(byte[] key) {
        return ifIntact(slab.acquire(key));
    }

    /**
     * Returns the given lookup result, unless the object is corrupt or discarded. In that case,
     * releases the handle and returns {@link Slab#NONE}.
     */
    long ifIntact(long handle) {
        if (handle == Slab.NONE
                || handle == Slab.COLD
                || (!slab.isDiscarded(handle) && isIntact(handle))) {
            return handle;
        }
        slab.release(handle);
        return Slab.NONE;
    }

    /**
     * Returns whether an object may be served or copied. Objects recovered at startup may have been
     * only partly written before a power loss, so small objects are verified on first use. For a
     * large object, the metadata is known to be intact, and {@link StoredBody} verifies each part
     * that it reads until the {@link Scrubber} has checked the whole body.
     */
    boolean isIntact(long handle) {
        return slab.isVerified(handle)
                || (!slab.isInline(handle) && slab.bodyLength(handle) > Slab.SMALL_BODY_BYTES)
                || verify(handle);
    }

    /**
     * Reads an entire object and returns whether it matches its checksums. A corrupt object is
     * removed and counted in the metrics.
     */
    boolean verify(long handle) {
        return countCorruption(slab.verify(handle));
    }

    /**
     * Like {@link #verify}, but checks only the metadata and one extent (a contiguous part of the
     * body).
     */
    boolean verifyExtent(long handle, int i) {
        return countCorruption(slab.verifyExtent(handle, i));
    }

    private boolean countCorruption(boolean isIntact) {
        if (!isIntact) {
            evictor.counters.corrupted.increment();
        }
        return isIntact;
    }

    /** Returns whether a referenced object can still be found by its key. */
    boolean isCurrent(long handle) {
        return !slab.isDiscarded(handle) && slab.releaseIfAny(slab.acquireById(slab.id(handle)));
    }

    /** Updates the object's last access time and reports a hit to the eviction policy. */
    public void served(long handle) {
        slab.touch(handle);
        touched(handle);
    }

    /** Reports a hit to the eviction policy without updating the object's last access time. */
    void touched(long handle) {
        int id = slab.id(handle);
        if (!evictor.window.takesHit(id)) {
            evictor.policy.hit(id);
        }
    }

    /**
     * Asks the eviction policy whether to store a fetched object. This method does no disk I/O, so
     * an event loop may call it.
     *
     * @param key the object's slab key
     * @param meta the object's encoded metadata
     * @param bodyBytes the size of the body, which may be 0
     * @param cost the cost of fetching from the object's origins
     */
    public boolean admits(byte[] key, byte[] meta, long bodyBytes, FetchCost cost) {
        return evictor.policy.admit(slab.keyHash(key), bodyBytes + key.length + meta.length, cost);
    }

    /**
     * Evicts the victims that the policy selects for an {@linkplain #admits admitted} object that
     * is about to be published. This method blocks.
     */
    public void evictFor(byte[] key, byte[] meta, long bodyBytes) {
        judgeOverdue();
        evictFor(slab.keyHash(key), bodyBytes + key.length + meta.length);
    }

    private void evictFor(long keyHash, long bytes) {
        evictor.makeRoom(slab, () -> evictor.policy.surplus(keyHash, bytes));
    }

    /**
     * Makes room for an object now, and asks the policy later; see {@link AdmissionWindow}. This
     * method blocks.
     */
    public void postponeAdmission(byte[] key, byte[] meta, long bodyBytes, FetchCost cost) {
        long keyHash = slab.keyHash(key);
        evictor.window.open(keyHash, bodyBytes + key.length + meta.length, cost, evictor.policy);
        judgeOverdue();
        evictFor(keyHash, 0);
    }

    /** Returns how many bytes can be stored before a postponed admission is decided. */
    public long admissionWindowBytes() {
        return admissionWindowBytes;
    }

    private void judgeOverdue() {
        AdmissionWindow window = evictor.window;
        for (AdmissionWindow.Entry entry = window.pollOverdue(admissionWindowBytes);
                entry != null;
                entry = window.pollOverdue(admissionWindowBytes)) {
            try {
                evictor.policy.reserve(entry.keyHash(), -entry.bytes());
                if (window.ids(entry).isEmpty()) {
                    continue;
                }
                if (evictor.policy.admit(entry.keyHash(), entry.bytes(), entry.cost())) {
                    evictFor(entry.keyHash(), entry.bytes());
                } else if (entry.repeatedHits() == 0) {
                    evictor.counters.notAdmitted.increment();
                    window.ids(entry).stream()
                            .filter(id -> !Evictor.isSpared(slab, id))
                            .forEach(id -> evictor.evict(slab, id));
                }
            } finally {
                window.close(entry, evictor.policy);
            }
        }
    }

    /**
     * Returns an object's metadata, or null if the object is a {@linkplain Variants variant list}
     * or its metadata is invalid.
     */
    @Nullable StoredHead head(long handle) {
        return StoredHead.read(slab.meta(handle));
    }

    /** Returns the length of a response's body in bytes, without its compressed copies. */
    long bodyLength(long handle) {
        StoredHead head = StoredHead.read(slab.meta(handle));
        long stored = slab.bodyLength(handle);
        return head == null ? stored : head.bodyLength(stored);
    }

    /** A destination for the bytes of a body. */
    public interface ByteSink {
        /**
         * Consumes {@code length} bytes starting at {@code offset}. The array is reused, so
         * implementations must not retain it.
         *
         * @throws IOException if the bytes cannot be written
         */
        void write(byte[] bytes, int offset, int length) throws IOException;
    }

    /**
     * Copies a response's body, without its compressed copies, to a sink. This method may block on
     * disk I/O.
     *
     * @throws IOException if the sink fails to accept the data
     */
    void copyBody(long handle, ByteSink sink) throws IOException {
        byte[] buffer = new byte[COPY_BUFFER_BYTES];
        long left = bodyLength(handle);
        for (int i = 0; left > 0; i++) {
            int length = (int) Math.min(left, slab.extentLength(handle, i));
            ByteBuffer extent = slab.buffer(slab.extentOffset(handle, i), length);
            left -= length;
            while (extent.hasRemaining()) {
                int count = Math.min(buffer.length, extent.remaining());
                extent.get(buffer, 0, count);
                sink.write(buffer, 0, count);
            }
        }
    }

    /** Returns the part of a stored body that holds a copy. This method may block on disk I/O. */
    byte[] read(long handle, StoredHead copy) {
        long stored = slab.bodyLength(handle);
        byte[] bytes = new byte[(int) copy.bodyLength(stored)];
        long skip = copy.bodyOffset(stored);
        for (int i = 0, at = 0; at < bytes.length; i++) {
            int extentBytes = slab.extentLength(handle, i);
            if (skip < extentBytes) {
                int length = (int) Math.min(bytes.length - at, extentBytes - skip);
                slab.buffer(slab.extentOffset(handle, i) + skip, length).get(bytes, at, length);
                at += length;
            }
            skip = Math.max(0, skip - extentBytes);
        }
        return bytes;
    }

    /** See {@link ObjectRef#startOfBodyIfLoaded}. */
    byte @Nullable [] startOfBodyIfLoaded(long handle, int maxBytes) {
        byte[] start = new byte[(int) Math.min(maxBytes, bodyLength(handle))];
        for (int i = 0, at = 0; at < start.length; i++) {
            long offset = slab.extentOffset(handle, i);
            int length = Math.min(start.length - at, slab.extentLength(handle, i));
            if (slab.isLost(offset) || !slab.isLoaded(offset, length)) {
                return null;
            }
            slab.buffer(offset, length).get(start, at, length);
            at += length;
        }
        return start;
    }

    /**
     * Like {@link SlabWriter#buffer}, but returns a buffer that keeps the object alive until the
     * buffer is released.
     */
    public ByteBuf buffer(SlabWriter writer, long position, int maxBytes) {
        ByteBuffer window = writer.buffer(position, maxBytes);
        slab.retain(writer.handle());
        return new SlabBuffer(this, writer.handle(), writer.written(), window);
    }

    /** Returns the size in bytes of the largest body that both the slab and the limits allow. */
    public long maxBodyBytes(Limits limits) {
        return Math.min(slab.maxBodyBytes(), limits.get(Limit.MAX_BODY));
    }

    /**
     * Returns whether an object's key, metadata and body length are all within the slab's size
     * limits.
     */
    public boolean fits(byte[] key, byte[] meta, long length) {
        return key.length <= Slab.MAX_KEY_BYTES
                && (long) key.length + meta.length <= slab.maxHeadBytes()
                && length <= slab.maxBodyBytes();
    }

    /** Writes all changes to disk, and blocks until the disks have finished. */
    public void flush() {
        slab.volumes().forEach(Volume::force);
    }

    @Override
    public void close() throws IOException {
        if (evictor.disks != null) {
            evictor.disks.close();
        }
        bodyWriters.forEach(BodyWriter::releaseBuffers);
        slab.close();
    }

    /**
     * Gives the eviction policy access to the 64-bit words that the slab reserves for each object.
     */
    private record SlabWords(Slab slab) implements ObjectWords {
        @Override
        public long word(int id, int n) {
            return slab.policyWord(id, n);
        }

        @Override
        public void word(int id, int n, long value) {
            slab.policyWord(id, n, value);
        }
    }

    /** Returns the table that records why objects were recently removed. */
    public RemovedKeys removedKeys() {
        return evictor.removedKeys;
    }

    /**
     * Connects the slab to the eviction policy. It tells the policy about added and removed
     * objects, and evicts the victims that the policy selects.
     */
    private static final class Evictor implements Reclaimer, ObjectListener {
        private static final int MAX_VICTIMS_PER_CALL = 64;

        /**
         * The maximum number of uploaded objects to protect from eviction. Tracking this many takes
         * about 6 MB of heap. Any additional uploaded objects are evicted normally.
         */
        private static final int MAX_SPARED = 100_000;

        /**
         * The IDs of uploaded objects that were chosen as victims but kept, oldest first. The
         * policy no longer tracks these objects. The set is guarded by its own monitor.
         */
        private final SequencedSet<Integer> spared = new LinkedHashSet<>();

        /**
         * Whether any object has ever been spared. While this is false, evictions skip the lock on
         * {@code spared}, so the flag must be set before that lock is first acquired.
         */
        private volatile boolean hasSpared;

        private final EvictionListener listener;
        private final EdgeCounters counters;
        private final List<byte[]> stagedKeys = new ArrayList<>();
        private final RemovedKeys removedKeys = new RemovedKeys();
        private final AdmissionWindow window = new AdmissionWindow();
        private volatile IntUnaryOperator copyInstead = IntUnaryOperator.identity();
        private volatile @Nullable DiskThreads disks;

        @SuppressWarnings("NullAway.Init") // Set by start, before anything is written to the slab.
        private volatile EvictionPolicy policy;

        Evictor(EvictionListener listener, EdgeCounters counters) {
            this.listener = listener;
            this.counters = counters;
        }

        /**
         * Installs the policy and registers the recovered objects with it, from least to most
         * recently used.
         */
        void start(Slab slab, EvictionPolicy newPolicy) {
            int[] oldestAndNewest = {Integer.MAX_VALUE, Integer.MIN_VALUE};
            slab.forEach(handle -> {
                int seconds = slab.lastAccessSeconds(handle);
                if (seconds != 0) {
                    oldestAndNewest[0] = Math.min(oldestAndNewest[0], seconds);
                    oldestAndNewest[1] = Math.max(oldestAndNewest[1], seconds);
                } else if (StoredKey.isPut(slab.key(handle))) {
                    stagedKeys.add(slab.key(handle));
                }
            });
            long oldest = oldestAndNewest[0];
            long span = Math.max(1, oldestAndNewest[1] - oldest + 1);
            int[] heads = new int[RECENCY_BUCKETS];
            Arrays.fill(heads, EvictionPolicy.NONE);
            // Link the objects in each bucket through their off-heap policy words, because an array
            // of millions of IDs would use too much heap.
            slab.forEach(handle -> {
                int seconds = slab.lastAccessSeconds(handle);
                long age = seconds == 0 ? span : seconds - oldest;
                int bucket = (int) (age * (RECENCY_BUCKETS - 1) / span);
                slab.policyWord(slab.id(handle), 0, heads[bucket]);
                heads[bucket] = slab.id(handle);
            });
            for (int id : heads) {
                while (id != EvictionPolicy.NONE) {
                    int next = (int) slab.policyWord(id, 0);
                    addFound(slab, newPolicy, id);
                    id = next;
                }
            }
            policy = newPolicy;
        }

        private static void addFound(Slab slab, EvictionPolicy policy, int id) {
            long handle = slab.acquireById(id);
            if (handle != Slab.NONE) {
                policy.added(id, slab.keyHash(handle), slab.slotBytes(handle));
                slab.release(handle);
            }
        }

        @Override
        public boolean reclaim(Slab slab, long bytesNeeded) {
            for (int i = 0; i < MAX_VICTIMS_PER_CALL; i++) {
                int victim = nextVictim(slab, () -> loaded(slab, policy.victim()));
                if (victim == EvictionPolicy.NONE) {
                    return false;
                }
                if (evict(slab, victim)) {
                    return true;
                }
            }
            return false;
        }

        /**
         * Returns the ID of the next object to evict. Uploaded objects are evicted last, because
         * they cannot be fetched again from an origin.
         */
        private int nextVictim(Slab slab, IntSupplier named) {
            while (true) {
                int victim = named.getAsInt();
                victim = victim == EvictionPolicy.NONE ? victim : copyInstead.applyAsInt(victim);
                if (!hasSpared) {
                    if (victim == EvictionPolicy.NONE || !isSpared(slab, victim)) {
                        return victim;
                    }
                    hasSpared = true;
                }
                synchronized (spared) {
                    if (victim != EvictionPolicy.NONE
                            && !spared.isEmpty()
                            && !isSpared(slab, spared.getFirst())) {
                        return spared.removeFirst();
                    }
                    if (victim == EvictionPolicy.NONE
                            || spared.size() == MAX_SPARED
                            || !isSpared(slab, victim)) {
                        return victim;
                    }
                    spared.add(victim);
                }
                policy.removed(victim);
            }
        }

        private static boolean isSpared(Slab slab, int id) {
            return slab.testAndRelease(
                    slab.acquireById(id),
                    handle -> slab.isSpared(handle) || StoredKey.isPut(slab.key(handle)));
        }

        /** Evicts the victims that the policy selects to make room for a newly admitted object. */
        void makeRoom(Slab slab, IntSupplier surplus) {
            try {
                for (int i = 0; i < MAX_VICTIMS_PER_CALL; i++) {
                    int victim = nextVictim(slab, () -> loaded(slab, surplus.getAsInt()));
                    if (victim == EvictionPolicy.NONE) {
                        return;
                    }
                    evict(slab, victim);
                }
            } catch (InternalError _) {
                // A victim's mapped page could not be read. The next lookup or health check will
                // mark its volume as failed.
            }
        }

        /**
         * Loads a victim's metadata explicitly, because a page fault would read the device's entire
         * readahead window.
         */
        private static int loaded(Slab slab, int victim) {
            if (victim != EvictionPolicy.NONE) {
                slab.loadHead(victim);
            }
            return victim;
        }

        private boolean evict(Slab slab, int victim) {
            boolean isRemoved =
                    slab.testAndRelease(
                            slab.acquireById(victim), handle -> removeOrPass(slab, handle));
            if (!isRemoved) {
                // The object is being modified or its disk is busy. Record a hit so that the policy
                // does not choose the object again right away.
                policy.hit(victim);
            }
            return isRemoved;
        }

        /**
         * Removes an object. Because a removal may block, it is handed to the threads of the
         * object's disk if the current thread belongs to a different pool.
         */
        private boolean removeOrPass(Slab slab, long handle) {
            DiskThreads.Lane lane = disks == null ? null : disks.writers(slab.volumeOf(handle));
            if (lane == null || !lane.isForeign()) {
                return remove(slab, handle);
            }
            if (lane.isFull()) {
                return false;
            }
            policy.removed(slab.id(handle));
            slab.retain(handle);
            lane.execute(() -> slab.testAndRelease(handle, _ -> remove(slab, handle)));
            return true;
        }

        private boolean remove(Slab slab, long handle) {
            if (!slab.remove(handle)) {
                return false;
            }
            String key = StoredKey.cacheKey(slab.key(handle));
            removedKeys.evicted(slab.keyHash(CacheKey.bytes(key)));
            if (listener.isWanted()) {
                listener.evicted(key, slab.bodyLength(handle));
            }
            counters.evictions.increment();
            return true;
        }

        @Override
        public void added(int id, long keyHash, long bytes) {
            if (!window.takes(id, keyHash, bytes)) {
                policy.added(id, keyHash, bytes);
            }
        }

        @Override
        public void removed(int id) {
            if (hasSpared) {
                synchronized (spared) {
                    spared.remove(id);
                }
            }
            window.removed(id);
            policy.removed(id);
        }
    }
}
