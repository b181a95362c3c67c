package io.neurocache.trainer;

import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The visits in a log, with the same features that {@link History} would record on a running node.
 * Unlike a node, this class can also look ahead to each object's next visit, which provides the
 * training targets. Visits are numbered so that each object's visits are consecutive and in
 * chronological order.
 */
final class Visits {
    /**
     * The visit count above which an object is sampled less often, because such popular objects are
     * nearly always cached and fresh anyway.
     */
    private static final double HOT_VISITS = 100;

    private final long[] facts;
    private final double[] times;

    /** For each visit, the number of earlier visits to the same object. */
    private final int[] earlier;

    /** For each visit, the index just past the last visit to the same object. */
    private final int[] ends;

    private final double end;

    /**
     * A data augmentation that transforms a log to help the models generalize to other sites.
     *
     * @param slowness the factor by which all times are multiplied
     * @param hasClients whether clients can be told apart. A value of false simulates a site behind
     *     a proxy.
     */
    record Variation(double slowness, boolean hasClients) {
        static final Variation NONE = new Variation(1, true);
    }

    Visits(Requests requests, Variation variation) {
        double[] requestTimes = new double[requests.size()];
        long[] factsByRequest = new long[requests.size()];
        int[] earlierByRequest = new int[requests.size()];
        List<Integer> beginnings = new ArrayList<>();
        Histories histories = new Histories();
        Map<Integer, History> byKey = new HashMap<>();
        for (int request = 0; request < requests.size(); request++) {
            double now = requests.time(request) * variation.slowness();
            History history = byKey.computeIfAbsent(requests.key(request), _ -> histories.create());
            long before = history.visitCount();
            long client = variation.hasClients() ? requests.client(request) : 0;
            history.request(now, client, requests.isCrawler(request));
            requestTimes[request] = now;

            if (history.visitCount() > before) {
                beginnings.add(request);
                factsByRequest[request] = history.visit(0);
                earlierByRequest[request] = (int) before;
            }
        }
        end = requestTimes[requestTimes.length - 1];
        beginnings.sort(Comparator.comparingInt(requests::key));
        facts = beginnings.stream().mapToLong(request -> factsByRequest[request]).toArray();
        times = beginnings.stream().mapToDouble(request -> requestTimes[request]).toArray();
        earlier = beginnings.stream().mapToInt(request -> earlierByRequest[request]).toArray();
        ends = new int[facts.length];
        for (int visit = facts.length - 1; visit >= 0; visit--) {
            boolean isLast = visit + 1 == facts.length || earlier[visit + 1] == 0;
            ends[visit] = isLast ? visit + 1 : ends[visit + 1];
        }
    }

    int size() {
        return facts.length;
    }

    /**
     * Picks a random visit. The probability of choosing a visit depends only on earlier visits,
     * because using later visits would bias the training targets.
     */
    int sample(RandomGenerator random) {
        int visit;
        do {
            visit = random.nextInt(size());
        } while (random.nextDouble() > Math.sqrt(HOT_VISITS / (earlier[visit] + 1)));
        return visit;
    }

    /**
     * Returns the packed features of the visits from {@code from} (inclusive) to {@code to}
     * (exclusive).
     */
    long[] facts(int from, int to) {
        return Arrays.copyOfRange(facts, from, to);
    }

    double time(int visit) {
        return times[visit];
    }

    /** Returns whether this is the last visit to its object in the log. */
    boolean isLast(int visit) {
        return visit + 1 == ends[visit];
    }

    /**
     * Returns the time of the next visit to the same object, or infinity if there is no later
     * visit.
     */
    double nextTime(int visit) {
        return isLast(visit) ? Double.POSITIVE_INFINITY : times[visit + 1];
    }

    /** Returns the time of the last request. */
    double end() {
        return end;
    }
}
