package io.neurocache.neurod.monitoring.events.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Records how the counts of an incident grew, so that a past moment can show the counts that it
 * had. A series is a list of points, between which the counts grow evenly.
 */
public final class CountSeries {
    /** The limit on points, which keeps a report of an incident of any length below 2 KB. */
    static final int MAX_POINTS = 24;

    /**
     * The counts of an incident on one node at one time.
     *
     * @param t the time in milliseconds since the epoch
     * @param count the occurrences, such as failed fetches
     * @param errors the errors that visitors got
     * @param stale the stale pages that visitors got
     */
    public record Point(long t, long count, long errors, long stale) {}

    private CountSeries() {}

    /**
     * Returns a series with one more point. To make room, it drops the point that its neighbors
     * predict best, so a burst of errors keeps its beginning and its end.
     */
    static List<Point> extended(List<Point> series, Point next) {
        List<Point> points = new ArrayList<>(series);
        // The wall clock may have been set back.
        points.removeIf(each -> each.t >= next.t);
        points.add(next);
        int best = 1;
        for (int i = 2; i < points.size() - 1; i++) {
            best = deviation(points, i) < deviation(points, best) ? i : best;
        }
        if (points.size() > MAX_POINTS || (points.size() > 2 && deviation(points, best) == 0)) {
            points.remove(best);
        }
        return List.copyOf(points);
    }

    private static double deviation(List<Point> points, int index) {
        return deviation(points, index, Point::count)
                + deviation(points, index, Point::errors)
                + deviation(points, index, Point::stale);
    }

    /** Returns the area by which the series of one count changes if a point is dropped. */
    private static double deviation(List<Point> points, int index, ToLongFunction<Point> count) {
        Point before = points.get(index - 1);
        Point point = points.get(index);
        Point after = points.get(index + 1);
        double toPoint = (double) count.applyAsLong(point) - count.applyAsLong(before);
        double toAfter = (double) count.applyAsLong(after) - count.applyAsLong(before);
        return Math.abs(toPoint * (after.t - before.t) - toAfter * (point.t - before.t));
    }
}
