package io.neurocache.predict.evaluation;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Prediction by partial matching over the sessions of clients. With order 1 it is a Markov chain.
 *
 * <p>Only the longest known context of at most {@code order} keys is used, without blending or
 * candidates from shorter ones. Successors are ranked by frequency; among equals, the one seen
 * first comes first. A session ends after {@link #SESSION_SECONDS} without a request.
 *
 * <p>After Cleary and Witten, "Data Compression Using Adaptive Coding and Partial String Matching",
 * IEEE Transactions on Communications 32(4), 1984, and Palpanas and Mendelzon, "Web Prefetching
 * Using Partial Match Prediction", 1999. Memory is unbounded.
 */
final class PartialMatching implements Predictor {
    /** Maximum gap, in seconds, between two requests of one session. */
    private static final long SESSION_SECONDS = 1_800;

    private final int order;

    /** By context: how often each key followed, in order of first appearance. */
    private final Map<List<String>, Map<String, Integer>> contexts = new HashMap<>();

    private final Map<Long, Session> sessions = new HashMap<>();

    /** Creates an untrained predictor whose contexts have at most {@code order} keys. */
    PartialMatching(int order) {
        Check.argument(order >= 1, "order must be at least 1", order);
        this.order = order;
    }

    @Override
    public boolean isContinued(long client, long seconds) {
        Session session = sessions.get(client);
        return session != null && seconds - session.lastSeconds <= SESSION_SECONDS;
    }

    @Override
    public List<String> rank(long client, long seconds, int limit) {
        Session session = sessions.get(client);
        if (session == null || !isContinued(client, seconds)) {
            return List.of();
        }
        List<String> context = List.copyOf(session.lastKeys);
        for (; !context.isEmpty(); context = context.subList(1, context.size())) {
            Map<String, Integer> successors = contexts.get(context);
            if (successors != null) {
                // The sort is stable, so among equals the first successor stays first.
                return successors.entrySet().stream()
                        .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                        .limit(limit)
                        .map(Map.Entry::getKey)
                        .toList();
            }
        }
        return List.of();
    }

    @Override
    public void learn(long client, long seconds, String key) {
        boolean continued = isContinued(client, seconds);
        Session session = sessions.computeIfAbsent(client, _ -> new Session());
        if (!continued) {
            session.lastKeys.clear();
        }
        List<String> context = List.copyOf(session.lastKeys);
        for (; !context.isEmpty(); context = context.subList(1, context.size())) {
            contexts.computeIfAbsent(context, _ -> new LinkedHashMap<>())
                    .merge(key, 1, Integer::sum);
        }
        session.lastSeconds = seconds;
        session.lastKeys.addLast(key);
        if (session.lastKeys.size() > order) {
            session.lastKeys.removeFirst();
        }
    }

    /** The last requests of a client. */
    private static final class Session {
        final Deque<String> lastKeys = new ArrayDeque<>();
        long lastSeconds;
    }
}
