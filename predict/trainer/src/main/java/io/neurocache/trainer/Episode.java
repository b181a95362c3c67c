package io.neurocache.trainer;

import io.neurocache.predict.forecast.Fact;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.gpt.Forecast;
import io.neurocache.predict.gpt.Observation;
import io.neurocache.predict.gpt.Observation.State;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The life of one object at one price, from a visit on. At each step the agent pays the price or
 * not. Objects do not affect each other, so each reward belongs to the choice that earned it.
 */
abstract sealed class Episode {
    private static final double MAX_SPAN_SECONDS = 86_400;

    /** How much later rewards count in the advantage of a choice: the lambda of GAE. */
    final double lambda;

    final Visits visits;
    private final List<Forecast> forecasts;

    /** The object's last visit before {@link #now}. */
    int visit;

    double now;
    double price;

    /** A log, with the forecast after each of its visits. */
    record World(Visits visits, List<Forecast> forecasts) {}

    private Episode(World world, RandomGenerator random, double lambda) {
        this.lambda = lambda;
        visits = world.visits();
        forecasts = world.forecasts();
        visit = visits.sample(random);
        now = visits.time(visit);
    }

    /** Returns whether the agent has no more choices, or the log cannot show their result. */
    abstract boolean isOver();

    abstract Observation observe();

    /** Pays the price, moves to the next choice, and returns the reward. */
    abstract double accept();

    /** Moves to the next choice. The reward is 0. */
    abstract void decline();

    final State state() {
        double loadThen = Fact.LOAD.value(visits.facts(visit, visit + 1)[0]);
        return new State(
                forecasts.get(visit), now - visits.time(visit), visits.load(now) - loadThen);
    }

    /** Returns a lifetime or horizon that is short enough for the log to show what follows. */
    final double span(double min, RandomGenerator random) {
        return logUniform(min, Math.clamp(visits.end() / 8, 2 * min, MAX_SPAN_SECONDS), random);
    }

    private static double logUniform(double min, double max, RandomGenerator random) {
        return min * Math.pow(max / min, random.nextDouble());
    }

    /** Each time the object expires, the agent may refresh it. */
    static final class Refresh extends Episode {
        /** Both futures are followed for this many misses at most. */
        private static final int MAX_MISSES = 50;

        private final double lifetime;

        Refresh(World world, RandomGenerator random) {
            // A refresh hardly changes later choices, whose rewards are mostly noise to it.
            super(world, random, /* lambda= */ .3);
            lifetime = span(History.MIN_LIFETIME_SECONDS, random);
            price = logUniform(.03, 3, random);
            expireAfter(now);
        }

        @Override
        boolean isOver() {
            return now + lifetime > visits.end();
        }

        @Override
        Observation observe() {
            return Observation.toRefresh(state(), lifetime);
        }

        /** Only a refresh that saves no miss is an extra request, hence the form of the cost. */
        @Override
        double accept() {
            double reward = savedMisses() - price / (1 + price);
            expireAfter(now);
            return reward;
        }

        @Override
        void decline() {
            expireAfter(visits.nextTime(visit));
        }

        private void expireAfter(double fetched) {
            now = fetched + lifetime;
            visit = visits.lastBefore(visit, now);
        }

        /**
         * Follows the misses with and without this refresh, and no later one, until both futures
         * meet. Each is represented by the visit before its next miss.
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

    /** Until the next visit, the agent may keep the object. A hit earns 1; time costs rent. */
    static final class Keep extends Episode {
        private final double horizon;

        Keep(World world, RandomGenerator random) {
            super(world, random, /* lambda= */ .9);
            horizon = span(History.VISIT_SECONDS, random);
            // Far from the first estimate, the choice is too easy to learn from.
            price = Math.exp(observe().logWorth()) * logUniform(.03, 3, random);
        }

        @Override
        boolean isOver() {
            return now >= visits.nextTime(visit) || now + step() > visits.end();
        }

        @Override
        Observation observe() {
            return Observation.toKeep(state(), horizon);
        }

        @Override
        double accept() {
            double wait = visits.nextTime(visit) - now;
            double step = step();
            now += step;
            return (wait <= step ? 1 : 0) - price * Math.min(step, wait);
        }

        @Override
        void decline() {
            now = Double.POSITIVE_INFINITY;
        }

        private double step() {
            return Math.max(horizon, now - visits.time(visit));
        }
    }
}
