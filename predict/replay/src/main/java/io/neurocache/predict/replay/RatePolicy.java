package io.neurocache.predict.replay;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.forecast.History;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.DoubleSupplier;

/**
 * A simple frequency-based eviction policy that serves as the {@code rate} baseline in replays. It
 * counts the visits to every key, whether cached or not, using counters that decay with a half-life
 * of three days. The policy keeps the objects whose visits save the most fetch cost per byte, and
 * rejects a new object that would displace a higher-ranked object. It is unsuitable for production
 * because it remembers every key forever.
 */
final class RatePolicy implements Policy {
    private static final double MEAN_LIFE_SECONDS = 3 * 86_400 / Math.log(2);

    private final DoubleSupplier clock;
    private final Map<Long, Entry> byHash = new HashMap<>();
    private final Map<Integer, Entry> byId = new HashMap<>();
    private final NavigableSet<Entry> cached =
            new TreeSet<>(
                    Comparator.comparingDouble(Entry::rank).thenComparingInt(each -> each.id));
    private long freeBytes;
    private long capacity;

    /** The decayed visit count and the cache state of one key. */
    private static final class Entry {
        int id;
        long bytes;
        double weight;
        double visits;
        double lastVisit = Double.NEGATIVE_INFINITY;

        /**
         * Returns the eviction priority, where the lowest rank is evicted first. The rank does not
         * depend on the current time, because all counts decay at the same rate.
         */
        double rank() {
            return Math.log(visits * weight) + lastVisit / MEAN_LIFE_SECONDS;
        }

        void request(double now) {
            if (now - lastVisit >= History.VISIT_SECONDS) {
                visits = visits * Math.exp((lastVisit - now) / MEAN_LIFE_SECONDS) + 1;
                lastVisit = now;
            }
        }
    }

    /** Creates the policy. The clock must return the current time in seconds. */
    RatePolicy(PolicyConfig config, DoubleSupplier clock) {

        this.clock = clock;
        setCapacity(config.capacity());
    }

    @Override
    public boolean admit(long hash, long bytes, float priceFactor) {
        Entry entry = entry(hash);
        entry.weight = priceFactor * FetchCost.DEFAULT.of(1, (double) bytes) / bytes;
        entry.request(clock.getAsDouble());
        long missing = Math.min(bytes, bytes - freeBytes);
        for (Entry victim : cached) {
            if (missing <= 0 || victim.rank() >= entry.rank()) {
                break;
            }
            missing -= victim.bytes;
        }
        return missing <= 0;
    }

    private Entry entry(long hash) {
        return byHash.computeIfAbsent(hash, _ -> new Entry());
    }

    @Override
    public void added(int id, long hash, long bytes) {
        Entry entry = entry(hash);
        entry.id = id;
        entry.bytes = bytes;
        byId.put(id, entry);
        cached.add(entry);
        freeBytes -= bytes;
    }

    @Override
    public void hit(int id) {
        Entry entry = byId.get(id);
        if (entry != null) {
            cached.remove(entry);
            entry.request(clock.getAsDouble());
            cached.add(entry);
        }
    }

    @Override
    public void removed(int id) {
        Entry entry = byId.remove(id);
        if (entry != null) {
            cached.remove(entry);
            freeBytes += entry.bytes;
        }
    }

    @Override
    public int victim() {
        return cached.isEmpty() ? NONE : cached.getFirst().id;
    }

    @Override
    public void setCapacity(long bytes) {
        freeBytes += bytes - capacity;
        capacity = bytes;
    }
}
