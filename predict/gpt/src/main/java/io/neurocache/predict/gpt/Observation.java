package io.neurocache.predict.gpt;

import io.neurocache.predict.forecast.History;

/**
 * What the actor sees of an object, and a first estimate of its worth, which the actor corrects.
 *
 * <p>It does not see the facts of the visits. The forecast has used them, and an actor that saw
 * them too learned the habits of the sites that it was trained on.
 *
 * @param inputs {@link #SIZE} numbers: one half for refreshing, the other for keeping
 * @param logWorth the logarithm of the estimate
 */
@SuppressWarnings("ArrayRecordComponent") // Neither modified nor compared.
public record Observation(float[] inputs, float logWorth) {
    public static final int SIZE = 16;

    /** The actor changes the logarithm of the estimate by at most this much. */
    public static final float MAX_CORRECTION = 8;

    /** More visits in a lifetime make a refresh no more useful. */
    private static final double MAX_VISITS = 20;

    /** The spans for which the actor sees the forecast, in lifetimes or horizons. */
    private static final double[] SPANS = {.25, 1, 4, 16};

    /**
     * The state of an object.
     *
     * @param idle seconds since its last visit, on its history's clock
     * @param loadChange the change of {@link History#load} since that visit
     */
    public record State(Forecast forecast, double idle, double loadChange) {}

    /** Observes an expired object. Its worth is in visits during the next lifetime. */
    public static Observation toRefresh(State state, double lifetime) {
        double visits = Math.min(MAX_VISITS, state.forecast().visits(state.idle(), lifetime));
        return new Observation(inputs(state, lifetime, 0), (float) Math.log(visits));
    }

    /** Observes a cached object. Its worth is in hits per second. */
    public static Observation toKeep(State state, double horizon) {
        // The forecast says nothing about the time within a visit.
        double span = Math.max(History.VISIT_SECONDS, horizon);
        double hitRate = state.forecast().hitRate(state.idle(), span);
        return new Observation(inputs(state, span, SIZE / 2), (float) Math.log(hitRate));
    }

    private static float[] inputs(State state, double span, int offset) {
        float[] inputs = new float[SIZE];
        int next = offset;
        inputs[next++] = 1;
        inputs[next++] = scaled(state.idle());
        inputs[next++] = scaled(span);
        inputs[next++] = (float) Math.clamp(state.loadChange(), -2, 2);
        for (double share : SPANS) {
            double seconds = share * span;
            inputs[next++] = scaled(seconds / state.forecast().chance(state.idle(), seconds));
        }
        return inputs;
    }

    /** Maps a second to -2, 18 minutes to 0, and a week to 2. */
    private static float scaled(double seconds) {
        return (float) Math.min(5, (Math.log1p(seconds) - 7) / 3);
    }

    /** Returns the worth after the actor's correction. */
    double worth(float correction) {
        return Math.exp(logWorth + Math.clamp(correction, -MAX_CORRECTION, MAX_CORRECTION));
    }
}
