package io.neurocache.predict.replay;

import io.neurocache.predict.eviction.GroupWeights;
import io.neurocache.predict.eviction.Objective;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.model.WeightSchedule;
import io.neurocache.predict.record.AccessRecord.ResponseKind;
import io.neurocache.predict.record.SampledRecorder;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Replays the record of a {@link SampledRecorder} with the failures of its origins: a site's misses
 * fail as often as they did in the same half hour of the record. What failed is not cached.
 *
 * <p>Immutable; safe from any thread.
 */
public final class OutageReplay {
    /** What a failed request costs, in misses. */
    public static final int FAILURE_COST = 20;

    /** With fewer failures than this, a site is left out. */
    private static final int MIN_FAILURES = 100;

    /** The share of a host's failures that makes a directory a site of its own. */
    private static final double NEARLY_ALL = .8;

    private static final int MAX_DAYS = 60;
    private static final int SLOT_SECONDS = 86_400 / WeightSchedule.SLOTS;
    private static final double HASH_RANGE = 0x1p32;

    private final Trace trace;
    private final int halvings;
    private final long firstSlot;

    /** By half hour, its first request; then the number of requests. */
    private final int[] starts;

    private final List<String> sites;

    /** By key, its site's number from 1, or 0. */
    private final int[] groups;

    /** By site and half hour, the share of misses that fail. */
    private final double[][] failures;

    /** Chooses the weight of a site, a number from 0, at a time of day. */
    @FunctionalInterface
    public interface Weights {
        /** All sites weigh the same. */
        Weights NONE = (_, _) -> 1;

        /** Called once per site and half hour. */
        float weight(int site, int slot);
    }

    /**
     * The result of a replay.
     *
     * @param misses by half hour, fetches that succeeded
     * @param failures by half hour, requests that failed
     */
    @SuppressWarnings("ArrayRecordComponent") // Created once and not changed.
    public record Result(int[] misses, int[] failures) {
        /** Returns the cost of a half hour. */
        public double cost(int slot) {
            return misses[slot] + (double) FAILURE_COST * failures[slot];
        }

        /** Returns the cost from a half hour to the end. */
        public double costFrom(int slot) {
            double sum = 0;
            for (int each = slot; each < misses.length; each++) {
                sum += cost(each);
            }
            return sum;
        }
    }

    /** The attempts to fetch objects of a site. */
    private static final class Attempts {
        private final Map<Long, int[]> bySlot = new HashMap<>();
        private int failed;

        void add(long slot, boolean isFailure) {
            int[] counts = bySlot.computeIfAbsent(slot, _ -> new int[2]);
            counts[0]++;
            if (isFailure) {
                counts[1]++;
                failed++;
            }
        }

        void addAll(Attempts others) {
            failed += others.failed;
            others.bySlot.forEach((slot, counts) -> {
                int[] sums = bySlot.computeIfAbsent(slot, _ -> new int[2]);
                sums[0] += counts[0];
                sums[1] += counts[1];
            });
        }

        double failedShare(long slot) {
            int[] counts = bySlot.getOrDefault(slot, new int[2]);
            return counts[0] == 0 ? 0 : (double) counts[1] / counts[0];
        }
    }

    private OutageReplay(Trace trace, int halvings, Map<String, Attempts> attempts) {
        this.trace = trace;
        this.halvings = halvings;
        Map<String, Attempts> bySite = merge(attempts);
        this.sites =
                bySite.entrySet().stream()
                        .filter(site -> site.getValue().failed >= MIN_FAILURES)
                        .sorted(Comparator.comparingInt(site -> -site.getValue().failed))
                        .limit(WeightSchedule.MAX_SITES)
                        .map(Map.Entry::getKey)
                        .toList();
        int requests = trace.requests();
        this.firstSlot = requests == 0 ? 0 : trace.time(0) / SLOT_SECONDS;
        int slots = requests == 0 ? 0 : slotOf(requests - 1) + 1;
        this.starts = new int[slots + 1];
        int slot = 0;
        for (int request = 0; request < requests; request++) {
            while (slot < slotOf(request)) {
                starts[++slot] = request;
            }
        }
        starts[slots] = requests;
        this.groups = new int[trace.keys()];
        for (int key = 0; key < groups.length; key++) {
            groups[key] = groupOf(trace.keyName(key));
        }
        this.failures = new double[sites.size()][slots];
        for (int site = 0; site < failures.length; site++) {
            Attempts known = bySite.getOrDefault(sites.get(site), new Attempts());
            for (int each = 0; each < slots; each++) {
                failures[site][each] = known.failedShare(firstSlot + each);
            }
        }
    }

    /** Joins the directories of each host, unless nearly all failures are in one of them. */
    private static Map<String, Attempts> merge(Map<String, Attempts> directories) {
        Map<String, Attempts> hosts = new TreeMap<>();
        directories.forEach((directory, attempts) ->
                hosts.computeIfAbsent(hostOf(directory), _ -> new Attempts()).addAll(attempts));
        Map<String, Attempts> sites = new TreeMap<>(hosts);
        directories.forEach((directory, attempts) -> {
            String host = hostOf(directory);
            Attempts all = hosts.getOrDefault(host, attempts);
            if (!directory.equals(host) && attempts.failed > NEARLY_ALL * all.failed) {
                sites.remove(host);
                sites.put(directory, attempts);
            }
        });
        return sites;
    }

    /** Returns the part of a key up to its first directory, such as {@code https://host/api}. */
    private static String directoryOf(String key) {
        String host = hostOf(key);
        int end = key.indexOf('/', Math.min(key.length(), host.length() + 1));
        return end < 0 ? host : key.substring(0, end);
    }

    private static String hostOf(String key) {
        int scheme = key.indexOf("://");
        int end = key.indexOf('/', scheme < 0 ? 1 : scheme + 3);
        return end < 0 ? key : key.substring(0, end);
    }

    private int groupOf(String key) {
        for (int site = 0; site < sites.size(); site++) {
            if (WeightSchedule.isIn(sites.get(site), key)) {
                return site + 1;
            }
        }
        return GroupWeights.NONE;
    }

    /**
     * Reads a record.
     *
     * @throws IOException if it cannot be read
     */
    public static OutageReplay read(Path record) throws IOException {
        TraceBuilder trace = new TraceBuilder("record");
        Map<String, Attempts> attempts = new HashMap<>();
        List<Long> latest = new ArrayList<>(List.of(Long.MIN_VALUE));
        int halvings =
                SampledRecorder.read(
                        record,
                        access -> {
                            // The clock of the node may have been set back.
                            long seconds = Math.max(latest.getFirst(), access.millis() / 1_000);
                            latest.set(0, seconds);
                            trace.add(seconds, "", access.key(), access.bytes());
                            if (access.kind() != ResponseKind.HIT) {
                                attempts.computeIfAbsent(
                                                directoryOf(access.key()), _ -> new Attempts())
                                        .add(
                                                seconds / SLOT_SECONDS,
                                                access.kind() == ResponseKind.FAILED);
                            }
                        });
        Trace requests = trace.build();
        if (requests.seconds() > MAX_DAYS * 86_400L) {
            throw new IOException(
                    record
                            + " covers more than "
                            + MAX_DAYS
                            + " days, so the clock was wrong or a file is damaged; delete it");
        }
        return new OutageReplay(requests, halvings, attempts);
    }

    private int slotOf(int request) {
        return (int) (trace.time(request) / SLOT_SECONDS - firstSlot);
    }

    /** Returns the number of half hours in the record. */
    public int slots() {
        return starts.length - 1;
    }

    /** Returns the number of requests in the record. */
    public int requests() {
        return trace.requests();
    }

    /** Returns the sites whose origins failed repeatedly, worst first. */
    public List<String> sites() {
        return sites;
    }

    /**
     * Replays some half hours, starting with an empty cache.
     *
     * @param slabBytes the size of the whole cache
     * @param from the first half hour
     * @param to the end, excluded
     */
    public Result run(
            PolicyKind kind, long slabBytes, Weights weights, int from, int to, long seed) {
        long capacity = Math.max(1, slabBytes >> halvings);
        GroupWeights groupWeights = new GroupWeights();
        PolicyConfig config = new PolicyConfig(capacity, Objective.HITS, seed, groupWeights);
        ShadowCache contents = new ShadowCache(kind.create(config), capacity);
        PolicySimulation cache = new PolicySimulation(trace, contents, _ -> 1, key -> groups[key]);
        int[] misses = new int[to - from];
        int[] failed = new int[to - from];
        for (int slot = from; slot < to; slot++) {
            for (int site = 0; site < sites.size(); site++) {
                int time = (int) ((firstSlot + slot) % WeightSchedule.SLOTS);
                groupWeights.set(site + 1, weights.weight(site, time));
            }
            for (int request = starts[slot]; request < starts[slot + 1]; request++) {
                int key = trace.key(request);
                if (!cache.holds(key) && fails(request, groups[key], slot)) {
                    failed[slot - from]++;
                } else if (!cache.request(key)) {
                    misses[slot - from]++;
                }
            }
        }
        return new Result(misses, failed);
    }

    /** Returns whether a miss fails; the same in each replay. */
    private boolean fails(int request, int group, int slot) {
        return group > 0
                && Integer.toUnsignedLong(request * 0x9E3779B9) / HASH_RANGE
                        < failures[group - 1][slot];
    }
}
