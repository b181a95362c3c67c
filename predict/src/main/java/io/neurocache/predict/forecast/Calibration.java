package io.neurocache.predict.forecast;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Passes on another forecaster's chances, and checks them against the requests that follow.
 *
 * <p>A forecast is counted only when its whole period has passed, even if the object is requested
 * sooner. Counting it at the request would make visits look more common than they are, because the
 * unvisited objects would still be missing. For the same reason, the choice of forecasts to check
 * never depends on their outcome: each object has at most one open forecast, and beyond {@value
 * #MAX_OPEN} objects, the forecast that ends last is dropped.
 *
 * <p>All times are in seconds. This class is not thread-safe.
 */
public final class Calibration implements Forecaster {
    private static final int BINS = 5;
    static final int MAX_OPEN = 2_048;

    private final Forecaster checked;
    private final Map<String, Open> byKey = new HashMap<>();
    private final NavigableSet<Open> byEnd =
            new TreeSet<>(
                    Comparator.<Open>comparingDouble(open -> open.end)
                            .thenComparing(open -> open.key));
    private final List<Bin> bins = new ArrayList<>();

    /**
     * The checked forecasts whose chances were in one range.
     *
     * @param range the range in percent, such as {@code 20-40}
     * @param expected the sum of the chances, which a good forecaster keeps close to {@code
     *     visited}
     * @param visited the number of forecasts whose object was requested in time
     */
    public record Bin(String range, long forecasts, double expected, long visited) {
        private Bin plus(Open open) {
            return new Bin(
                    range,
                    forecasts + 1,
                    expected + open.chance,
                    visited + (open.isVisited ? 1 : 0));
        }
    }

    /** A forecast whose period has not ended yet. */
    private static final class Open {
        final String key;
        final double start;
        final double end;
        final float chance;
        boolean isVisited;

        Open(Expiry expiry, double start, float chance) {
            this.key = expiry.key();
            this.start = start;
            this.end = start + expiry.lifetime();
            this.chance = chance;
        }
    }

    /** Creates a calibration that has not checked any of the forecaster's chances yet. */
    public Calibration(Forecaster checked) {
        this.checked = checked;
        for (int i = 0; i < BINS; i++) {
            bins.add(new Bin(100 * i / BINS + "-" + 100 * (i + 1) / BINS, 0, 0, 0));
        }
    }

    @Override
    public float[] chances(List<Expiry> batch, double now) {
        float[] chances = checked.chances(batch, now);
        for (int i = 0; i < chances.length; i++) {
            var open = new Open(batch.get(i), now, chances[i]);
            if (!open.key.isEmpty() && byKey.putIfAbsent(open.key, open) == null) {
                byEnd.add(open);
            }
            if (byEnd.size() > MAX_OPEN) {
                byKey.remove(byEnd.removeLast().key);
            }
        }
        return chances;
    }

    /** Reports a visitor's request, whether it was a hit or a miss. */
    public void requested(String key, double time) {
        Open open = byKey.get(key);
        if (open != null && time >= open.start && time <= open.end) {
            open.isVisited = true;
        }
    }

    /** Counts the forecasts that have ended. All earlier requests must have been reported. */
    public void advance(double now) {
        while (nextEnd() <= now) {
            Open open = byEnd.removeFirst();
            byKey.remove(open.key);
            int bin = Math.min(BINS - 1, (int) (open.chance * BINS));
            bins.set(bin, bins.get(bin).plus(open));
        }
    }

    /** Returns when {@link #advance} next has work to do, or infinity if no forecast is open. */
    public double nextEnd() {
        return byEnd.isEmpty() ? Double.POSITIVE_INFINITY : byEnd.getFirst().end;
    }

    /** Returns the results so far, from the lowest range of chances to the highest. */
    public List<Bin> bins() {
        return List.copyOf(bins);
    }
}
