package io.neurocache.predict.eviction;

import io.neurocache.predict.eviction.Reviewable.Review;
import io.neurocache.predict.forecast.Agent;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets an agent judge the objects that a policy is about to evict or reject. The policy counts time
 * in requests and the agent in seconds, so this class measures the pace of requests.
 *
 * <p>Confined to the thread that owns the histories. The agent runs between the calls to the
 * policy, so a lock around those is never held for long.
 */
public final class EvictionAdvisor {
    /** Limits the agent's CPU time to about a thousandth of a core. */
    private static final double OBJECTS_PER_SECOND = 2;

    private static final double MIN_PAUSE_SECONDS = 2;
    private static final int MAX_BATCH = 16;

    /** The agent looks as far ahead as the value model, in eviction ages. */
    private static final float HORIZON = SurvivalModel.horizon(1);

    /** In a tiny cache, the files of one page view must not displace everything else. */
    private static final float MIN_HORIZON_REQUESTS = 1_000;

    private final Reviewable policy;
    private double lastTime = Double.NaN;
    private long lastRequests;

    // Both decay by the number of requests, so that they cover some horizons.
    private double recentRequests;
    private double recentSeconds;

    public EvictionAdvisor(Reviewable policy) {
        this.policy = policy;
    }

    /** Judges a batch if one is due. To be called some times a second while there are requests. */
    public void advise(Histories histories, Agent agent, double now) {
        if (now - lastTime < MIN_PAUSE_SECONDS || !policy.needsReview()) {
            return;
        }
        // The first time only starts to measure the pace.
        boolean isFirst = Double.isNaN(lastTime);
        Review review =
                policy.review(
                        isFirst
                                ? 0
                                : (int) Math.min(MAX_BATCH, (now - lastTime) * OBJECTS_PER_SECOND));
        double horizon = Math.max(MIN_HORIZON_REQUESTS, HORIZON * review.evictionAge());
        if (!isFirst) {
            long requests = review.requests() - lastRequests;
            double decay = Math.exp(-requests / horizon);
            recentRequests = recentRequests * decay + requests;
            recentSeconds = recentSeconds * decay + now - lastTime;
        }
        lastTime = now;
        lastRequests = review.requests();

        List<History> batch = new ArrayList<>();
        long[] hashes = new long[review.hashes().length];
        for (long hash : review.hashes()) {
            History history = histories.find(hash);
            if (history != null && history.visitCount() > 0) {
                hashes[batch.size()] = hash;
                batch.add(history);
            }
        }
        if (batch.isEmpty() || recentRequests < 1 || recentSeconds <= 0) {
            return;
        }
        double secondsPerRequest = recentSeconds / recentRequests;
        float[] worth = agent.keepWorth(batch, now, horizon * secondsPerRequest);
        for (int i = 0; i < worth.length; i++) {
            policy.correct(
                    hashes[i], (float) (worth[i] * review.evictionAge() * secondsPerRequest));
        }
    }
}
