package io.neurocache.trainer;

import io.neurocache.predict.forecast.Fact;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.gpt.Forecast;
import io.neurocache.predict.gpt.Observation;
import io.neurocache.predict.gpt.Observation.State;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A reinforcement learning episode that follows one object from a randomly chosen visit onward. At
 * each step, the agent decides whether to pay a fixed price to refresh or keep the object. Objects
 * are simulated independently, so every reward can be attributed to the decision that caused it.
 */
abstract sealed class Episode implements ActorCritic.Task {
    private static final double MAX_SPAN_SECONDS = 86_400;

    private final double lambda;

    final Visits visits;
    private final List<Forecast> forecasts;

    /** The index of the object's most recent visit before {@link #now}. */
    int visit;

    double now;
    double price;

    /** The visits from one log, together with GPT-2's forecast after each visit. */
    record World(Visits visits, List<Forecast> forecasts) {}

    private Episode(World world, RandomGenerator random, double lambda) {
        this.lambda = lambda;
        visits = world.visits();
        forecasts = world.forecasts();
        visit = visits.sample(random);
        now = visits.time(visit);
    }

    @Override
    public final double price() {
        return price;
    }

    @Override
    public final double lambda() {
        return lambda;
    }

    final State state() {
        double loadThen = Fact.LOAD.value(visits.facts(visit, visit + 1)[0]);
        return new State(
                forecasts.get(visit), now - visits.time(visit), visits.load(now) - loadThen);
    }

    /**
     * Picks a random lifetime or horizon that is short enough for its outcome to be observed within
     * the log.
     */
    final double span(double min, RandomGenerator random) {
        return logUniform(min, Math.clamp(visits.end() / 8, 2 * min, MAX_SPAN_SECONDS), random);
    }

    private static double logUniform(double min, double max, RandomGenerator random) {
        return min * Math.pow(max / min, random.nextDouble());
    }

    /** An episode in which the agent decides whether to refresh the object each time it expires. */
    static final class Refresh extends Episode {
        /**
         * The maximum number of future misses to simulate when measuring the effect of a refresh.
         */
        private static final int MAX_MISSES = 50;

        private final double lifetime;

        Refresh(World world, RandomGenerator random) {
            // Use a low lambda, because a refresh barely affects later decisions and their rewards
            // would mostly add noise.
            super(world, random, /* lambda= */ .3);
            lifetime = span(History.MIN_LIFETIME_SECONDS, random);
            price = logUniform(.03, 3, random);
            expireAfter(now);
        }

        @Override
        public boolean isOver() {
            return now + lifetime > visits.end();
        }

        @Override
        public Observation observe() {
            return Observation.toRefresh(state(), lifetime);
        }

        /**
         * Refreshes the object. The cost is {@code price / (1 + price)} rather than the full price,
         * because a refresh is an extra request only if it does not prevent a miss.
         */
        @Override
        public double accept() {
            double reward = savedMisses() - price / (1 + price);
            expireAfter(now);
            return reward;
        }

        @Override
        public void decline() {
            expireAfter(visits.nextTime(visit));
        }

        private void expireAfter(double fetched) {
            now = fetched + lifetime;
            visit = visits.lastBefore(visit, now);
        }

        /**
         * Returns the number of misses that refreshing now would prevent, assuming no later
         * refreshes. The method simulates the timelines with and without the refresh until they
         * converge. Each timeline is represented by the last visit before its next miss.
         */
        private double savedMisses() {
            int without = visit;
            int with = visits.lastBefore(visit, now + lifetime);
            for (int miss = 0; miss < MAX_MISSES; miss++) {
                if (without == with) {
                    return 0;
                }
                without = afterMiss(without);
                if (without == with) {
                    return 1;
                }
                if (visits.isLast(with)) {
                    return 0;
                }
                with = afterMiss(with);
            }
            return .5;
        }

        private int afterMiss(int before) {
            return visits.lastBefore(before, visits.nextTime(before) + lifetime);
        }
    }

    /**
     * An episode in which the agent repeatedly decides whether to keep the object cached until its
     * next visit. A hit earns a reward of 1, and the price is charged for every second in the
     * cache.
     */
    static final class Keep extends Episode {
        private final double horizon;

        Keep(World world, RandomGenerator random) {
            super(world, random, /* lambda= */ .9);
            horizon = span(History.VISIT_SECONDS, random);
            // Choose a price near the initial estimate, because a decision with an obvious answer
            // teaches the agent nothing.
            price = Math.exp(observe().logExpectedVisits()) * logUniform(.03, 3, random);
        }

        @Override
        public boolean isOver() {
            return now >= visits.nextTime(visit) || now + step() > visits.end();
        }

        @Override
        public Observation observe() {
            return Observation.toKeep(state(), horizon);
        }

        @Override
        public double accept() {
            double wait = visits.nextTime(visit) - now;
            double step = step();
            now += step;
            return (wait <= step ? 1 : 0) - price * Math.min(step, wait);
        }

        @Override
        public void decline() {
            now = Double.POSITIVE_INFINITY;
        }

        private double step() {
            return Math.max(horizon, now - visits.time(visit));
        }
    }
}
