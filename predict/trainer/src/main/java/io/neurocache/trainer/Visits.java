package io.neurocache.trainer;

import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.gpt.Tokens;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The visits of a log as a node's {@link History} records them, with what a node cannot know: when
 * the next one comes. They are numbered object by object, and in order of time for each.
 */
final class Visits {
    /** Objects with more visits are nearly always cached and fresh, so they are sampled less. */
    private static final double HOT_VISITS = 100;

    private final long[] facts;
    private final double[] times;

    /** The number of earlier visits to the same object. */
    private final int[] earlier;

    /** The number after that of the last visit to the same object. */
    private final int[] ends;

    private final double[] requestTimes;
    private final float[] loads;

    /**
     * A variation of a log, which teaches the models about sites that are not in it.
     *
     * @param slowness the factor for all times
     * @param hasClients false for a site behind a proxy, where all clients look the same
     */
    record Variation(double slowness, boolean hasClients) {
        static final Variation NONE = new Variation(1, true);
    }

    Visits(Requests requests, Variation variation) {
        requestTimes = new double[requests.size()];
        loads = new float[requests.size()];
        long[] factsByRequest = new long[requests.size()];
        int[] earlierByRequest = new int[requests.size()];
        List<Integer> beginnings = new ArrayList<>();
        Histories histories = new Histories(requests.keys());
        for (int request = 0; request < requests.size(); request++) {
            double now = requests.time(request) * variation.slowness();
            History history = histories.of(requests.key(request));
            long before = history.visitCount();
            long client = variation.hasClients() ? requests.client(request) : 0;
            history.request(now, client, requests.isCrawler(request));
            requestTimes[request] = now;
            loads[request] = (float) history.load(now);
            if (history.visitCount() > before) {
                beginnings.add(request);
                factsByRequest[request] = history.visit(0);
                earlierByRequest[request] = (int) before;
            }
        }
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

    /** Returns a random visit. Its chance depends only on the past, or it would bias the future. */
    int sample(RandomGenerator random) {
        int visit;
        do {
            visit = random.nextInt(size());
        } while (random.nextDouble() > Math.sqrt(HOT_VISITS / (earlier[visit] + 1)));
        return visit;
    }

    /** Returns the facts of consecutive visits. */
    long[] facts(int from, int to) {
        return Arrays.copyOfRange(facts, from, to);
    }

    /** Returns the facts that the object's history holds after a visit. */
    long[] history(int visit) {
        return facts(visit - Math.min(earlier[visit], Tokens.CONTEXT - 1), visit + 1);
    }

    double time(int visit) {
        return times[visit];
    }

    /** Returns whether the log has no later visit to the same object. */
    boolean isLast(int visit) {
        return visit + 1 == ends[visit];
    }

    /** Returns the time of the next visit to the same object, or infinity. */
    double nextTime(int visit) {
        return isLast(visit) ? Double.POSITIVE_INFINITY : times[visit + 1];
    }

    /** Returns the object's last visit before a time, which must be after the given visit. */
    int lastBefore(int visit, double time) {
        int found = Arrays.binarySearch(times, visit, ends[visit], time);
        return (found >= 0 ? found : -found - 1) - 1;
    }

    /** Returns the time of the last request. */
    double end() {
        return requestTimes[requestTimes.length - 1];
    }

    /** Returns the load at the last request up to a time, which is not negative. */
    double load(double time) {
        int found = Arrays.binarySearch(requestTimes, time);
        return loads[found >= 0 ? found : -found - 2];
    }
}
