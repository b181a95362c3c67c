package io.neurocache.predict.forecast;

import io.neurocache.base.Check;
import io.neurocache.base.HashIndex;
import io.neurocache.base.Hashes;
import io.neurocache.base.OffHeapTable;
import io.neurocache.predict.forecast.History.HalfLife;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bounded table of visit {@linkplain History histories}, indexed by key hash. It also tracks the
 * state that all histories share, namely the recently seen clients and the overall traffic level.
 *
 * <p>The table is a segmented LRU cache, so a scan of new keys can only displace other entries in
 * the probationary segment. Because most probationary objects are never requested again, older
 * single-visit histories are packed into off-heap records. Packing is lossless and reduces a
 * history to a third of its size.
 *
 * <p>This class is not thread-safe.
 */
public final class Histories {
    /**
     * The table size that a running node uses. A full table occupies about 8 MB of heap, plus 2 MB
     * for packed histories.
     */
    public static final int NODE_LIMIT = 32_768;

    private static final double PROTECTED_SHARE = .75;
    private static final int MAX_UNPACKED = 2_048;
    private static final int CLIENT_SLOTS = 1 << 12;

    /** The idle time after which a client's next request counts as the arrival of a new visitor. */
    private static final double ARRIVAL_SECONDS = 60;

    /**
     * A small arrival rate, in visitors per second, that is added to both the recent and the
     * long-term rate so that {@link #load} stays finite when there is no traffic.
     */
    private static final double MIN_VISITORS = 1.0 / 6_000;

    private static final HalfLife RECENT = HalfLife.HOUR;
    private static final HalfLife USUAL = HalfLife.THREE_DAYS;

    private final int limit;
    private final LinkedHashMap<Long, History> probation = new LinkedHashMap<>();
    private final LinkedHashMap<Long, History> reused = new LinkedHashMap<>();

    /**
     * A ring buffer of {@link #limit} packed histories, in which each new record overwrites the
     * oldest.
     */
    private final OffHeapTable packed = new OffHeapTable(History.PACKED_BYTES);

    private final HashIndex packedIndex = new HashIndex();
    private int nextRecord;

    /**
     * A direct-mapped table of recent clients. On a collision, the earlier client is overwritten
     * and will be treated as new when it returns.
     */
    private final long[] clients = new long[CLIENT_SLOTS];

    private final double[] clientTimes = new double[CLIENT_SLOTS];
    private double firstRequest = Double.POSITIVE_INFINITY;
    private double lastArrival = Double.NEGATIVE_INFINITY;
    private double recentArrivals;
    private double usualArrivals;

    /**
     * Creates an empty table that holds up to {@code limit} histories on the heap and the same
     * number in packed form. The limit must be positive.
     */
    public Histories(int limit) {
        Check.argument(limit > 0, "the limit must be positive", limit);
        this.limit = limit;
        Arrays.fill(clientTimes, Double.NEGATIVE_INFINITY);
    }

    /**
     * Returns an object's history and marks it as recently used. Creates an empty history if the
     * object is unknown.
     *
     * @param keyHash a well-distributed hash of the object's key, which clients must not be able to
     *     predict
     */
    public History of(long keyHash) {
        Long key = keyHash;
        History history = reused.get(key);
        if (history == null) {
            history = probation.remove(key);
        }
        if (history == null) {
            history = findPacked(keyHash);
            if (history != null) {
                packedIndex.remove(packedIndex.find(keyHash));
            }
        }
        if (history == null) {
            history = new History(this);
            probation.putLast(key, history);
            if (probation.size() > MAX_UNPACKED
                    && probation.firstEntry().getValue().visitCount() == 1) {
                pack(probation.pollFirstEntry());
            }
        } else {
            reused.putLast(key, history);
            if (reused.size() > limit * PROTECTED_SHARE) {
                Map.Entry<Long, History> oldest = reused.pollFirstEntry();
                probation.putLast(oldest.getKey(), oldest.getValue());
            }
        }
        if (probation.size() + reused.size() > limit) {
            probation.pollFirstEntry();
        }
        return history;
    }

    /**
     * Creates an empty history that shares this table's clients and traffic level. The table does
     * not hold it, so the caller decides how long to keep it.
     */
    public History create() {
        return new History(this);
    }

    /**
     * Writes the table's age and traffic level, but neither its histories nor its clients.
     *
     * @throws IOException if the output fails
     */
    public void writeTraffic(DataOutput out) throws IOException {
        out.writeDouble(firstRequest);
        out.writeDouble(lastArrival);
        out.writeDouble(recentArrivals);
        out.writeDouble(usualArrivals);
    }

    /**
     * Replaces the table's age and traffic level with those that {@link #writeTraffic} wrote.
     *
     * @throws IOException if the input is incomplete
     */
    public void readTraffic(DataInput in) throws IOException {
        firstRequest = in.readDouble();
        lastArrival = in.readDouble();
        recentArrivals = in.readDouble();
        usualArrivals = in.readDouble();
    }

    private void pack(Map.Entry<Long, History> entry) {
        if (packedIndex.find(packedIndex.hash(nextRecord)) == nextRecord) {
            packedIndex.remove(nextRecord);
        }
        entry.getValue().pack(packed, nextRecord);
        packedIndex.put(entry.getKey(), nextRecord);
        nextRecord = (nextRecord + 1) % limit;
    }

    private @Nullable History findPacked(long keyHash) {
        int record = packedIndex.find(keyHash);
        return record == HashIndex.NONE ? null : new History(this, packed, record);
    }

    /**
     * Returns an object's history without affecting the LRU order, or null if the object is
     * unknown. The result may be a copy, so use {@link #of} if you need to modify the history.
     */
    public @Nullable History find(long keyHash) {
        History history = reused.get(keyHash);
        if (history == null) {
            history = probation.get(keyHash);
        }
        return history != null ? history : findPacked(keyHash);
    }

    /**
     * Records a request from a client. Returns the number of seconds since that client's previous
     * request, or infinity if the client is unknown.
     */
    double request(double now, long client) {
        firstRequest = Math.min(firstRequest, now);
        int slot = (int) Hashes.mix(client) & (CLIENT_SLOTS - 1);
        double idle =
                clients[slot] == client
                        ? Math.max(0, now - clientTimes[slot])
                        : Double.POSITIVE_INFINITY;
        clients[slot] = client;
        clientTimes[slot] = now;
        if (idle >= ARRIVAL_SECONDS) {
            recentArrivals = recentArrivals * RECENT.decay(sinceArrival(now)) + 1;
            usualArrivals = usualArrivals * USUAL.decay(sinceArrival(now)) + 1;
            lastArrival = now;
        }
        return idle;
    }

    /** Returns the number of seconds since this table recorded its first request. */
    double age(double now) {
        return Math.max(0, now - firstRequest);
    }

    /**
     * Returns the relative traffic level, which is the logarithm of the ratio of the recent visitor
     * arrival rate to the long-term rate.
     */
    double load(double now) {
        return Math.log(
                visitors(recentArrivals, RECENT, now) / visitors(usualArrivals, USUAL, now));
    }

    private double visitors(double count, HalfLife halfLife, double now) {
        return count * halfLife.decay(sinceArrival(now)) / halfLife.window(age(now)) + MIN_VISITORS;
    }

    private double sinceArrival(double now) {
        return Math.max(0, now - lastArrival);
    }
}
