package io.neurocache.base.staleness;

/**
 * A record of how often an object has changed between fetches. The history fits in a {@code long}
 * so that it can be stored with the object. It contains no timestamps, so it remains valid on a
 * node with a different clock.
 *
 * @param bits the encoded history. The low 48 bits hold {@link #unchangedMillis}, and each of the
 *     high 16 bits is set if one of the last 16 refetches found a change. Every value is valid.
 */
public record ChangeHistory(long bits) {
    /** The history of an object that has been fetched only once. */
    public static final ChangeHistory NONE = new ChangeHistory(0);

    private static final int DURATION_BITS = 48;
    private static final long MAX_MILLIS = (1L << DURATION_BITS) - 1;

    /**
     * Returns the time between the first fetch of the current content and the latest refetch that
     * confirmed it, or 0 if no refetch has confirmed it yet.
     */
    public long unchangedMillis() {
        return bits & MAX_MILLIS;
    }

    /**
     * Returns whether each of the last two refetches found a change. Under {@code auto}, only such
     * objects are refreshed. Refreshing the others would mostly replace stale responses, and would
     * deprive the {@link StaleRule} of the evidence that expired copies are still current.
     */
    public boolean keepsChanging() {
        return ((bits >>> DURATION_BITS) & 0b11) == 0b11;
    }

    /** Returns how many of the last 16 refetches found a change. */
    int recentChanges() {
        return Long.bitCount(bits >>> DURATION_BITS);
    }

    /**
     * Returns the history after one more refetch.
     *
     * @param ageMillis the time since the origin last sent or confirmed the old copy. A negative
     *     value counts as 0.
     * @param changed whether the origin's content differed from the old copy
     */
    public ChangeHistory after(long ageMillis, boolean changed) {
        long outcomes = (bits >>> DURATION_BITS) << 1 | (changed ? 1 : 0);
        long added = Math.clamp(ageMillis, 0, MAX_MILLIS - unchangedMillis());
        return new ChangeHistory(
                outcomes << DURATION_BITS | (changed ? 0 : unchangedMillis() + added));
    }
}
