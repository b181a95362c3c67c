package io.neurocache.predict.eviction;

import io.neurocache.predict.forecast.Agent;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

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

    private final LearnedPolicy policy;
    private final Consumer<Runnable> lock;
    private double lastTime = Double.NaN;
    private long lastRequests;

    // Both decay by the number of requests, so that they cover some horizons.
    private double recentRequests;
    private double recentSeconds;

    // Of the last batch, both in requests.
    private float evictionAge;
    private double horizon;

    /** Creates an advisor that uses a policy only in tasks that it passes to the policy's lock. */
    public EvictionAdvisor(LearnedPolicy policy, Consumer<Runnable> lock) {
        this.policy = policy;
        this.lock = lock;
    }

    /** Judges a batch if one is due. To be called some times a second while there are requests. */
    public void advise(Histories histories, Agent agent, double now) {
        if (now - lastTime < MIN_PAUSE_SECONDS) {
            return;
        }
        List<Long> hashes = new ArrayList<>();
        lock.accept(() -> takeBatch(hashes, now));
        hashes.removeIf(hash -> {
            History known = histories.find(hash);
            return known == null || known.visitCount() == 0;
        });
        if (hashes.isEmpty() || recentRequests < 1 || recentSeconds <= 0) {
            return;
        }
        List<History> batch =
                hashes.stream().map(hash -> Objects.requireNonNull(histories.find(hash))).toList();
        double secondsPerRequest = recentSeconds / recentRequests;
        float[] worth = agent.keepWorth(batch, now, horizon * secondsPerRequest);
        for (int i = 0; i < worth.length; i++) {
            long hash = hashes.get(i);
            float hits = (float) (worth[i] * evictionAge * secondsPerRequest);
            lock.accept(() -> policy.corrections.correct(hash, hits));
        }
    }

    private void takeBatch(List<Long> hashes, double now) {
        if (!policy.corrections.needsReview()) {
            return;
        }
        evictionAge = policy.trainer.evictionAge();
        horizon = Math.max(MIN_HORIZON_REQUESTS, HORIZON * evictionAge);
        // The first time only starts to measure the pace.
        if (!Double.isNaN(lastTime)) {
            long requests = policy.trainer.now() - lastRequests;
            double decay = Math.exp(-requests / horizon);
            recentRequests = recentRequests * decay + requests;
            recentSeconds = recentSeconds * decay + now - lastTime;
            policy.corrections.review(
                    (int) Math.min(MAX_BATCH, (now - lastTime) * OBJECTS_PER_SECOND), hashes);
        }
        lastTime = now;
        lastRequests = policy.trainer.now();
    }
}
