package io.neurocache.predict.replay;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.SlabPolicy;
import io.neurocache.predict.trace.Trace;
import io.neurocache.slab.ObjectListener;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Simulates a node's cache by running an eviction policy against a real {@link Slab}, the node's
 * object store. Space is allocated for response bodies, but no body data is written. As on a real
 * node, the policy decides whether to admit a response before any space is allocated.
 */
final class SlabSimulation implements Simulation, ObjectListener {
    /** The combined size of a typical response's key and headers. */
    private static final int METADATA_BYTES = 400;

    /**
     * The storage overhead per object, which consists of the key, the headers and the slab's object
     * descriptor.
     */
    static final int OVERHEAD_BYTES = METADATA_BYTES + 128;

    private static final byte[] META = new byte[METADATA_BYTES - Integer.BYTES];
    private static final int BYTES_WORD = 0;
    private static final int KEY_WORD = 1;
    private static final int ABSENT = 0;

    /**
     * The maximum number of objects to evict to make room for one new object. Real nodes use the
     * same limit.
     */
    private static final int MAX_SURPLUS = 64;

    private final Trace trace;
    private final SlabPolicy policy;
    private final FetchCost fetchCost;
    private final Slab slab;

    /**
     * The slab's ID of the object with each key, or {@link #ABSENT}. Looking up a key does not
     * change the slab, so this table can spare every request that work.
     */
    private final int[] ids;

    /** The key that is being stored. */
    private int storing;

    SlabSimulation(Trace trace, Policy policy, long slabBytes, FetchCost fetchCost)
            throws IOException {
        this.trace = trace;
        this.policy = new SlabPolicy(policy, slabBytes);
        this.fetchCost = fetchCost;
        this.ids = new int[trace.keys()];
        this.slab = Slab.temporary(slabBytes, (full, _) -> evict(full, this.policy.victim()));
        slab.addListener(this);
    }

    @Override
    public boolean request(int key) {
        if (!holds(key)) {
            store(key);
            return false;
        }
        policy.hit(ids[key]);
        return true;
    }

    private void store(int key) {
        storing = key;
        long bytes = trace.size(key);

        if (!policy.admit(trace.keyHash(key), bytes, fetchCost.priceFactor(bytes))) {
            return;
        }
        SlabWriter writer = slab.writer(name(key), META, bytes);
        if (!writer.skip(bytes)) {
            writer.abort();
            return;
        }
        int evicted = 0;
        while (evicted < MAX_SURPLUS && evict(slab, policy.surplus(bytes))) {
            evicted++;
        }
        slab.releaseIfAny(writer.commit());
    }

    private static boolean evict(Slab from, int victim) {
        return victim != Policy.NONE && from.removeById(victim);
    }

    @Override
    public boolean holds(int key) {
        return ids[key] != ABSENT;
    }

    @Override
    public void added(int id, long keyHash, long bytes) {
        ids[storing] = id;
        slab.policyWord(id, KEY_WORD, storing);
        slab.policyWord(id, BYTES_WORD, bytes);
        // Use the trace's hash to keep the replay reproducible, because the slab's hash is randomly
        // seeded.
        policy.added(id, trace.keyHash(storing), bytes);
    }

    @Override
    public void removed(int id) {
        ids[(int) slab.policyWord(id, KEY_WORD)] = ABSENT;
        policy.removed(id, slab.policyWord(id, BYTES_WORD));
    }

    private static byte[] name(int key) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
    }

    @Override
    public void close() throws IOException {
        slab.close();
    }
}
