package io.neurocache.base;

/** Steps of hash functions. Files and models depend on their results, which must never change. */
public final class Hashes {
    private Hashes() {}

    /** Lets each bit change half of the result (variant 13 of Stafford's mixers, SplitMix64). */
    public static long mix(long bits) {
        long mixed = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
