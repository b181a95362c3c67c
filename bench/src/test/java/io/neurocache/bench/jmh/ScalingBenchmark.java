package io.neurocache.bench.jmh;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.eviction.EvictionListener;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.neurod.prediction.eviction.PolicyEviction;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures contention between threads that share a cache with the default eviction policy. Without
 * contention, an operation takes as long with {@code -Djmh='Scaling -t 2'} as with {@code -t 1}.
 */
public class ScalingBenchmark extends Measured {
    private static final int BODY_BYTES = 1024;

    private final ByteBuf body = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(BODY_BYTES));
    private final ByteBuffer key = ByteBuffer.wrap("example.com/01234567".getBytes(US_ASCII));
    private final byte[] meta = new byte[200];
    private final SplittableRandom random = new SplittableRandom();

    /** A cache that is half full at first. */
    @State(Scope.Benchmark)
    public static class Cache implements EvictionListener {
        @Param("100000")
        public int objects;

        @Param({"1", "8"})
        public int shards;

        private Scratch scratch;
        private ResponseStore store;

        @Setup
        public void open() throws IOException {
            scratch = Scratch.create();
            long bytes = SlabConfig.MIN_SIZE_BYTES + 3L * objects * BODY_BYTES;
            store =
                    ResponseStore.open(
                            SlabConfig.of(scratch.directory().resolve("slab"), bytes),
                            words ->
                                    new PolicyEviction(
                                            words,
                                            bytes,
                                            shards,
                                            capacity ->
                                                    PolicyKind.LEARNED.create(
                                                            new PolicyConfig(capacity, 1))),
                            this,
                            new EdgeCounters());
            ScalingBenchmark filler = new ScalingBenchmark();
            for (int object = 0; object < objects; object++) {
                filler.store(store, object);
            }
        }

        @Override
        public boolean isWanted() {
            return false;
        }

        @Override
        public void evicted(String key, long bytes) {}

        @TearDown
        public void close() throws IOException {
            store.close();
            scratch.close();
        }
    }

    /** Finds an object, and reports the hit to the policy. */
    @Benchmark
    public void lookup(Cache cache) {
        long handle = cache.store.slab().acquire(key(random.nextInt(cache.objects)));
        cache.store.served(handle);
        cache.store.slab().release(handle);
    }

    /** Replaces an object. */
    @Benchmark
    public void fill(Cache cache) {
        store(cache.store, random.nextInt(cache.objects));
    }

    /**
     * Adds a new object. Once the first iteration has filled the cache, this also evicts an object.
     */
    @Benchmark
    public void evict(Cache cache) {
        store(cache.store, random.nextLong());
    }

    private byte[] key(long object) {
        return key.putLong(key.capacity() - Long.BYTES, object).array();
    }

    private void store(ResponseStore store, long object) {
        SlabWriter writer = store.slab().writer(key(object), meta, BODY_BYTES);
        if (writer.write(body.nioBuffer()) == WriteResult.OK
                && store.admits(key.array(), meta, BODY_BYTES, FetchCost.DEFAULT)) {
            store.evictFor(key.array(), meta, BODY_BYTES);
            long handle = writer.commit();
            Check.state(handle != Slab.NONE, "the slab did not take a complete object");
            store.slab().release(handle);
        } else {
            writer.abort();
        }
    }
}
