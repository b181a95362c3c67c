package io.neurocache.bench.jmh;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.Check;
import io.neurocache.slab.Reclaimer;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the cost of looking up and replacing 1 KB objects in the slab, using random keys. */
public class SlabBenchmark extends Measured {
    private static final int BODY_BYTES = 1024;

    @Param("100000")
    public int objects;

    private final ByteBuffer body = ByteBuffer.allocateDirect(BODY_BYTES);
    private final byte[] meta = new byte[200];
    private final SplittableRandom random = new SplittableRandom(1);
    private byte[][] keys;
    private Scratch scratch;
    private Slab slab;

    @Setup
    public void fill() throws IOException {
        keys = new byte[objects][];
        Arrays.setAll(keys, i -> ("example.com/images/" + i + ".png").getBytes(US_ASCII));
        scratch = Scratch.create();
        long bytes = SlabConfig.MIN_SIZE_BYTES + 2L * objects * BODY_BYTES;
        slab =
                Slab.open(
                        SlabConfig.of(scratch.directory().resolve("slab"), bytes), Reclaimer.NEVER);
        for (byte[] key : keys) {
            store(key);
        }
    }

    @Benchmark
    public long get() {
        long handle = slab.acquire(keys[random.nextInt(objects)]);
        long length = slab.bodyLength(handle);
        slab.release(handle);
        return length;
    }

    @Benchmark
    public void put() {
        store(keys[random.nextInt(objects)]);
    }

    private void store(byte[] key) {
        SlabWriter writer = slab.writer(key, meta, BODY_BYTES);
        Check.state(writer.write(body.clear()) == WriteResult.OK, "the slab is full");
        slab.release(writer.commit());
    }

    @TearDown
    public void close() throws IOException {
        slab.close();
        scratch.close();
    }
}
