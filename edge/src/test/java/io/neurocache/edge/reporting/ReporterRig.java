package io.neurocache.edge.reporting;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.insight.EvictionListener;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.store.ObjectWriter;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A reporter on a real slab, with a catalog, cluster and clock that the test controls. */
final class ReporterRig implements AutoCloseable {
    static final long SLAB_BYTES = 16L << 20;
    static final long NOW_MILLIS = 1_800_000_000_000L;
    static final int FRESH_SECONDS = 600;

    final FakeCatalog directory;
    final EdgeCounters counters = new EdgeCounters();
    final FakeLease cluster = new FakeLease();
    final ResponseStore store;
    final CatalogReporter catalogReporter;
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private ReporterRig(ResponseStore store, FakeCatalog directory) {
        this.store = store;
        this.directory = directory;
        channel.freezeTime();
        var environment =
                new LoopEnvironment(
                        channel.eventLoop(), Instant.ofEpochMilli(NOW_MILLIS), new Random(0));
        StagedPuts pending =
                new StoredObjects(store, new ActivePurges(2), counters, 8, environment)
                        .stagedPuts();
        this.catalogReporter =
                new CatalogReporter(store, pending, cluster, directory, counters, environment);
    }

    static ReporterRig open(Path folder) throws IOException {
        return open(folder, new FakeCatalog());
    }

    static ReporterRig open(Path folder, FakeCatalog directory) throws IOException {
        SlabConfig slab = SlabConfig.of(folder.resolve("slab"), SLAB_BYTES);
        return new ReporterRig(
                ResponseStore.open(slab, LruPolicy::new, EvictionListener.NONE, new EdgeCounters()),
                directory);
    }

    // ---- The slab.

    void put(String key, byte[] body) {
        put(key.getBytes(StandardCharsets.ISO_8859_1), head(), body);
    }

    void put(byte[] slabKey, byte[] meta, byte[] body) {
        ObjectWriter writer = store.writer(slabKey, meta, body.length);
        WriteResult result = writer.write(Unpooled.wrappedBuffer(body));
        long handle = result == WriteResult.OK ? writer.commit() : Slab.NONE;
        if (handle == Slab.NONE) {
            throw new AssertionError("no space");
        }
        store.slab().release(handle);
    }

    static byte[] head() {
        Freshness freshness =
                new Freshness(
                        NOW_MILLIS,
                        0,
                        FRESH_SECONDS * 1000L,
                        0,
                        0,
                        false,
                        false,
                        Freshness.Source.EXPLICIT);
        return StoredHead.encode(
                StoredHead.Provenance.ORIGIN,
                1,
                200,
                freshness,
                0,
                Fields.of("Content-Type", "a/b"));
    }

    boolean remove(String key) {
        return store.slab().remove(key.getBytes(StandardCharsets.ISO_8859_1));
    }

    void use(String key, int times) {
        long handle = store.acquire(key.getBytes(StandardCharsets.ISO_8859_1));
        for (int i = 0; i < times; i++) {
            store.served(handle);
        }
        store.slab().release(handle);
    }

    /** Returns the objects in the slab and their sizes. */
    Map<String, Long> held() {
        Map<String, Long> held = new HashMap<>();
        store.slab()
                .forEach(handle ->
                        held.put(
                                new String(store.slab().key(handle), StandardCharsets.ISO_8859_1),
                                store.slab().bodyLength(handle)));
        return held;
    }

    /** Returns the objects listed for this edge and their sizes. */
    Map<String, Long> believed() {
        Map<String, Long> believed = new HashMap<>();
        directory.here().forEach((key, content) -> believed.put(key, content.size()));
        return believed;
    }

    static ObjectCatalog.Content content(byte[] body) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(body);
            return new ObjectCatalog.Content(
                    body.length, ReprDigest.ofSha256(hash), NOW_MILLIS / 1000 + FRESH_SECONDS);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    // ---- Time.

    /** Advances the clock and runs the reporter when it is due. */
    void pass(Duration time) {
        long left = time.toNanos();
        while (left > 0) {
            long step = Math.clamp(catalogReporter.runOnce(), 1_000_000, Math.max(1_000_000, left));
            channel.advanceTimeBy(step, TimeUnit.NANOSECONDS);
            left -= step;
        }
    }

    /** Runs until the first comparison is over and its differences are reported. */
    void settle() {
        pass(Duration.ofSeconds(20));
    }

    @Override
    public void close() throws IOException {
        catalogReporter.close();
        store.close();
    }

    /** A cluster with a lease that the test controls. */
    static final class FakeLease implements Cluster {
        long appliedIndex = 1;
        private final ActivePurges activePurges = new ActivePurges(100);
        private volatile boolean isLeased = true;

        void lose() {
            isLeased = false;
        }

        void regain() {
            isLeased = true;
        }

        @Override
        public boolean mayServe(long seenIndex, long staleNanos) {
            return isLeased;
        }

        @Override
        public boolean isUpToDate() {
            return isLeased;
        }

        @Override
        public void findPending(long index, Consumer<Outcome> callback) {
            throw new AssertionError("the reporter asks for no purge");
        }

        @Override
        public long lostForNanos() {
            return 0;
        }

        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public long lastPurgeIndex() {
            return 1;
        }

        @Override
        public ActivePurges activePurges() {
            return activePurges;
        }

        @Override
        public void purge(Purge purge, Consumer<Outcome> answer) {
            throw new AssertionError("the reporter must not purge");
        }
    }
}
