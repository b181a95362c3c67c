package io.neurocache.predict.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.neurocache.base.Check;
import io.neurocache.predict.accesslog.LogEntry;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Collects the requests of a trace in order.
 *
 * <p>A builder with a {@linkplain #limit limit} keeps a sample of the keys once there are too many
 * requests: all requests for half of the keys, then for a quarter and so on. A cache that is
 * smaller by the same factor has the same miss ratio for them (Waldspurger and others, "Efficient
 * MRC construction with SHARDS", FAST 2015).
 */
public final class TraceBuilder {

    private static final int NO_LIMIT = Integer.MAX_VALUE;
    private static final int REMOVED = Trace.NO_KEY;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    final String name;
    StringTable keys = new StringTable();
    StringTable clients = new StringTable();

    long[] time = new long[1 << 10];
    int[] client = new int[1 << 10];
    int[] key = new int[1 << 10];

    /** By request: the key of its referrer, shifted left, and 1 for a crawler. */
    int[] source = new int[1 << 10];

    int requests;

    /** By key: the largest size seen, + 1 until the trace is built; 0 means unknown. */
    long[] sizes = new long[1 << 8];

    /** By key: the sum of its known response times, or their mean once the trace is built. */
    long[] micros = {};

    /** By key: how many response times are known. */
    private long[] timed = {};

    boolean sized;

    long badLines;

    /** Whether the input ended unexpectedly. */
    boolean isCut;

    /** How many lines of a log are not requests of the trace. */
    final Map<LogEntry.Kind, Long> skipped = new EnumMap<>(LogEntry.Kind.class);

    /** How often the number of keys was halved, and the requests and bytes that this removed. */
    int halvings;

    long removedRequests;

    /** How many of the removed requests had a size. */
    long removedSized;

    double removedBytes;

    /** The latest time in an access log. */
    long latest;

    /** Whether requests are far from the order of their times, as in rotated logs. */
    boolean isMixed;

    private int maxRequests = NO_LIMIT;
    private int maxNameBytes = NO_LIMIT;

    public TraceBuilder(String name) {
        this.name = name;
    }

    /** Limits the requests, and the bytes of the names of clients and keys, by sampling. */
    TraceBuilder limit(int toRequests, int toNameBytes) {
        maxRequests = toRequests;
        maxNameBytes = toNameBytes;
        return this;
    }

    /** Adds a request. Its referrer is ignored unless that was requested before. */
    public void add(LogEntry entry) {
        long bytes = entry.bytes();
        Check.argument(bytes >= LogEntry.UNKNOWN && bytes < Long.MAX_VALUE, "invalid size", bytes);
        if (halvings > 0 && !isSampled(StringTable.hash(entry.key().getBytes(ISO_8859_1)))) {
            countRemoved(bytes);
            return;
        }
        int number = keys.number(entry.key().getBytes(ISO_8859_1));
        grow(number);
        time[requests] = entry.time() == LogEntry.UNKNOWN ? Trace.NO_TIME : entry.time();
        client[requests] =
                entry.client().isEmpty() || halvings > 0
                        ? Trace.NO_CLIENT
                        : clients.number(entry.client().getBytes(ISO_8859_1));
        source[requests] =
                keys.find(entry.referrer().getBytes(ISO_8859_1)) << 1 | (entry.isCrawler() ? 1 : 0);
        key[requests++] = number;
        sizes[number] = Math.max(sizes[number], bytes + 1);
        sized |= bytes != LogEntry.UNKNOWN;
        if (entry.micros() != LogEntry.UNKNOWN) {
            if (number >= timed.length) {
                micros = Arrays.copyOf(micros, sizes.length);
                timed = Arrays.copyOf(timed, sizes.length);
            }
            micros[number] += entry.micros();
            timed[number]++;
        }
        if (requests >= maxRequests || keys.bytes() + clients.bytes() >= maxNameBytes) {
            halve();
        }
    }

    private void countRemoved(long bytes) {
        removedRequests++;
        removedSized += bytes == LogEntry.UNKNOWN ? 0 : 1;
        removedBytes += Math.max(0, bytes);
    }

    private void grow(int number) {
        if (requests == key.length) {
            time = Arrays.copyOf(time, requests * 2);
            client = Arrays.copyOf(client, requests * 2);
            key = Arrays.copyOf(key, requests * 2);
            source = Arrays.copyOf(source, requests * 2);
        }
        if (number == sizes.length) {
            sizes = Arrays.copyOf(sizes, number * 2);
        }
    }

    /** Returns the trace. The builder cannot be used afterwards. */
    public Trace build() {
        if (isMixed) {
            sort();
        }
        sizes = Arrays.copyOf(sizes, keys.size());
        if (timed.length > 0) {
            averageTimes();
        }
        // An object whose body was never logged, as all responses were 304, gets the mean size.
        double mean =
                Arrays.stream(sizes)
                        .filter(size -> size > 0)
                        .mapToDouble(size -> size - 1.0)
                        .average()
                        .orElse(1);
        long unknown = Math.max(1, Math.round(mean));
        Arrays.setAll(sizes, each -> sizes[each] == 0 ? unknown : Math.max(1, sizes[each] - 1));
        return new Trace(this);
    }

    /** Replaces the sums by means. An object that only caches served gets the mean of all. */
    private void averageTimes() {
        micros = Arrays.copyOf(micros, keys.size());
        timed = Arrays.copyOf(timed, keys.size());
        long unknown = Arrays.stream(micros).sum() / Math.max(1, Arrays.stream(timed).sum());
        Arrays.setAll(micros, each -> timed[each] == 0 ? unknown : micros[each] / timed[each]);
    }

    /** Uses other bits of the hash than the tables of the policies. */
    private boolean isSampled(long hash) {
        return (hash * SPREAD) >>> (Long.SIZE - halvings) == 0;
    }

    /**
     * Removes half of the keys with all their requests, and all clients: their sessions would have
     * gaps.
     */
    private void halve() {
        halvings++;
        StringTable all = keys;
        keys = new StringTable();
        clients = new StringTable();
        int[] numbers = new int[all.size()];
        for (int each = 0; each < numbers.length; each++) {
            numbers[each] = isSampled(all.hash(each)) ? keys.copy(all, each) : REMOVED;
        }
        int kept = 0;
        for (int i = 0; i < requests; i++) {
            int number = numbers[key[i]];
            if (number == REMOVED) {
                countRemoved(sizes[key[i]] - 1);
            } else {
                time[kept] = time[i];
                client[kept] = Trace.NO_CLIENT;
                int referrer = source[i] < 0 ? Trace.NO_KEY : numbers[source[i] >> 1];
                source[kept] = referrer << 1 | (source[i] & 1);
                key[kept++] = number;
            }
        }
        requests = kept;
        int[] old =
                IntStream.range(0, all.size()).filter(each -> numbers[each] != REMOVED).toArray();
        sizes = ofKeys(sizes, old);
        micros = ofKeys(micros, old);
        timed = ofKeys(timed, old);
    }

    /** Returns a column of the same length with only some keys, which are numbered again. */
    private static long[] ofKeys(long[] column, int[] keys) {
        IntStream known = Arrays.stream(keys).filter(key -> key < column.length);
        return Arrays.copyOf(known.mapToLong(key -> column[key]).toArray(), column.length);
    }

    /** Sorts the requests by time; those of one second keep their order. */
    private void sort() {
        long first = Arrays.stream(time, 0, requests).min().orElse(Trace.NO_TIME);
        if (first == Trace.NO_TIME) {
            return;
        }
        long[] order = new long[requests];
        for (int i = 0; i < requests; i++) {
            order[i] = Math.min(time[i] - first, Integer.MAX_VALUE) << Integer.SIZE | i;
        }
        Arrays.sort(order);
        time = Arrays.stream(order).map(each -> time[(int) each]).toArray();
        client = inOrder(client, order);
        key = inOrder(key, order);
        source = inOrder(source, order);
    }

    private static int[] inOrder(int[] column, long[] order) {
        return Arrays.stream(order).mapToInt(each -> column[(int) each]).toArray();
    }
}
