package io.neurocache.edge.cache.fill;

import io.neurocache.base.Hashes;
import io.neurocache.base.LruTable;
import io.neurocache.edge.store.ObjectRef;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts how often each expired copy has been served under {@code stale-while-revalidate: auto},
 * until a revalidation shows whether those responses were outdated.
 *
 * <p>An expired copy is served only until its first revalidation ends. If the copy is still in the
 * cache afterward, the origin has failed or has sent something that could not be stored, such as a
 * login page. Later requests must then wait for the origin, so that they see its response. The same
 * holds for a preset's page, although its stale responses are not counted.
 *
 * <p>This class is thread-safe.
 */
final class UncheckedResponses {
    /**
     * The heap limit, which is enough for about 15,000 copies. The least recently used copy is
     * forgotten first. A forgotten copy may be served during one more revalidation.
     */
    private static final int MAX_BYTES = 3 << 20;

    private static final int TALLY_BYTES = 64;
    private static final int CLIENT_BYTES = 32;

    /** The number of clients that are remembered for each copy. */
    private static final int MAX_CLIENTS = 32;

    private final LruTable<Tally> tallies = new LruTable<>(MAX_BYTES);

    /**
     * The stale responses that were served from one copy and have not been checked yet, and whether
     * the copy may still be served.
     */
    private static final class Tally {
        final List<Long> clients = new ArrayList<>();
        long responses;
        boolean isClosed;
        boolean isContradicted;
    }

    /** The number of stale responses from a copy, and the distinct clients that received them. */
    record Served(long responses, List<Long> clients) {}

    /** Counts a stale response, or returns false if the copy must no longer be served. */
    synchronized boolean tryAdd(ObjectRef copy, long client) {
        // If the copy has just been replaced, no revalidation would ever check this response.
        if (isClosed(copy) || !copy.isCurrent()) {
            return false;
        }
        Tally tally = tallyOf(copy);
        tally.responses++;
        if (tally.clients.size() < MAX_CLIENTS && !tally.clients.contains(client)) {
            tally.clients.add(client);
            tallies.put(keyOf(copy), tally, TALLY_BYTES + CLIENT_BYTES * tally.clients.size());
        }
        return true;
    }

    private Tally tallyOf(ObjectRef copy) {
        String key = keyOf(copy);
        Tally tally = tallies.get(key);
        if (tally == null) {
            tally = new Tally();
            tallies.put(key, tally, TALLY_BYTES);
        }
        return tally;
    }

    /** Identifies a copy in a way that is not affected by its compression or by a sweep. */
    private static String keyOf(ObjectRef copy) {
        long fetchedMillis = copy.head().freshness().responseTimeMillis();
        long content = (long) copy.cacheKey().hashCode() << Integer.SIZE;
        return Long.toString(Hashes.mix(fetchedMillis) ^ (content + copy.checksum()));
    }

    synchronized boolean isClosed(ObjectRef copy) {
        Tally tally = tallies.get(keyOf(copy));
        return tally != null && tally.isClosed;
    }

    /** Records that the origin has sent the node something other than this copy. */
    synchronized void contradict(ObjectRef copy) {
        tallyOf(copy).isContradicted = true;
    }

    synchronized boolean isContradicted(ObjectRef copy) {
        Tally tally = tallies.get(keyOf(copy));
        return tally != null && tally.isContradicted;
    }

    /**
     * Prevents a copy from being served stale again. The number of stale responses so far is kept,
     * so that a later refetch can show whether they were outdated.
     *
     * @param isInDoubt whether the origin failed to confirm the copy, in which case it must not be
     *     served stale from now on, even if it has not been served stale before
     */
    synchronized void close(ObjectRef copy, boolean isInDoubt) {
        Tally tally = isInDoubt ? tallyOf(copy) : tallies.get(keyOf(copy));
        if (tally != null) {
            tally.isClosed = true;
        }
    }

    /** Returns and resets the count of unchecked stale responses that were served from a copy. */
    synchronized Served take(ObjectRef copy) {
        String key = keyOf(copy);
        Tally tally = copy.isCurrent() ? tallies.get(key) : tallies.remove(key);
        if (tally == null) {
            return new Served(0, List.of());
        }
        var served = new Served(tally.responses, List.copyOf(tally.clients));
        tally.responses = 0;
        tally.clients.clear();
        return served;
    }
}
