package io.neurocache.edge.cache.prefetch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The numbers in a client's recent requests for URLs of one {@linkplain NumberedUrl#shape shape},
 * and the rule that continues them. The numbers of one URL are called a <i>point</i>.
 *
 * <p>The newest point is continued if the two points before it have been requested, in any order.
 * All points are first read as nested loops, like the digits of an odometer. If they do not fit, as
 * with an audio and a video stream that advance at different rates, only the points that differ
 * from the newest in a single number are considered.
 *
 * <p>Instances are immutable, and callers must not modify a point.
 */
final class Walk {
    static final Walk EMPTY = new Walk(List.of());

    private static final int MAX_POINTS = 64;
    private static final int MAX_NUMBERS = 512;

    /** The number of requests that may overtake another when a client sends them in parallel. */
    private static final int MAX_OVERTAKING = 16;

    /** The distinct points, newest first. */
    private final List<long[]> points;

    /** The values that the number at one index has taken. */
    private record Loop(int index, long first, long last, long step) {}

    private Walk(List<long[]> points) {
        this.points = points;
    }

    /** Returns this walk followed by a point, which must have at least one number. */
    Walk then(long[] point) {
        return new Walk(
                Stream.concat(
                                Stream.of(point),
                                points.stream().filter(each -> !Arrays.equals(each, point)))
                        .limit(Math.min(MAX_POINTS, MAX_NUMBERS / point.length))
                        .toList());
    }

    boolean endsAt(long[] point) {
        return isAmongNewest(point, 1);
    }

    /** Estimates the heap size. */
    int bytes() {
        return points.size() * (24 + Long.BYTES * points.getFirst().length);
    }

    /** Returns up to {@code count} points that are expected next, in order. */
    List<long[]> next(int count) {
        List<Integer> moving = movingIndexes();
        List<Loop> loops = loops(moving);
        for (int i = 0; !fits(loops); i++) {
            if (i == moving.size()) {
                return List.of();
            }
            int index = moving.get(i);
            var line =
                    new Walk(points.stream().filter(each -> differsOnlyAt(index, each)).toList());
            loops = line.loops(List.of(index));
        }
        return steps(loops, 1)
                .limit(count)
                .filter(each -> !isAmongNewest(each, MAX_OVERTAKING))
                .toList();
    }

    /**
     * Returns the indexes of the numbers that change, starting with the one that does so most
     * often.
     */
    private List<Integer> movingIndexes() {
        int[] changes = new int[points.getFirst().length];
        for (int i = 1; i < points.size(); i++) {
            for (int index = 0; index < changes.length; index++) {
                changes[index] += points.get(i)[index] == points.get(i - 1)[index] ? 0 : 1;
            }
        }
        return IntStream.range(0, changes.length)
                .filter(index -> changes[index] > 0)
                .boxed()
                .sorted(Comparator.comparingInt(index -> changes[index]))
                .toList()
                .reversed();
    }

    private boolean differsOnlyAt(int index, long[] point) {
        long[] newest = points.getFirst();
        return Arrays.equals(point, 0, index, newest, 0, index)
                && Arrays.equals(point, index + 1, point.length, newest, index + 1, point.length);
    }

    /**
     * Returns whether the two points that precede the newest in these loops have been requested.
     */
    private boolean fits(List<Loop> loops) {
        return steps(loops, -1).limit(2).filter(each -> isAmongNewest(each, MAX_POINTS)).count()
                == 2;
    }

    /**
     * Returns the loops over the given indexes, innermost first, up to the first without a known
     * end.
     */
    private List<Loop> loops(List<Integer> indexes) {
        List<Loop> loops = new ArrayList<>();
        for (int index : indexes) {
            long value = points.getFirst()[index];
            long[] others =
                    points.stream().skip(1).mapToLong(each -> each[index]).sorted().toArray();
            long step = step(value, others);
            if (step == 0) {
                break;
            }
            long first = Math.min(value, others[0]);
            long last = Math.max(value, others[others.length - 1]);
            boolean isOutermost = index == indexes.getLast() || value > others[others.length - 1];
            // Two values may be the IDs of an audio and a video stream, which have no successor.
            if (isOutermost && last - first > step) {
                loops.add(new Loop(index, 0, NumberedUrl.LIMIT - 1, step));
                break;
            }
            loops.add(new Loop(index, first, last, step));
        }
        return loops;
    }

    /**
     * Returns the distance between a value and its neighbors among the sorted others, or 0 if the
     * two below it are unevenly spaced. That rules out the doubling steps with which ffmpeg
     * searches for the last frame.
     */
    private static long step(long value, long[] others) {
        long[] below = Arrays.stream(others).filter(each -> each < value).distinct().toArray();
        if (below.length == 0) {
            return Arrays.stream(others).filter(each -> each > value).findFirst().orElse(value)
                    - value;
        }
        long step = value - below[below.length - 1];
        return below.length == 1 || below[below.length - 2] == value - 2 * step ? step : 0;
    }

    /** Returns the points after the newest if the direction is 1, or before it if it is -1. */
    private Stream<long[]> steps(List<Loop> loops, int direction) {
        return Stream.iterate(
                        points.getFirst(),
                        each -> each.length > 0,
                        each -> advance(each, loops, direction))
                .skip(1);
    }

    /** Returns the adjacent point, or an empty array if all loops have ended. */
    private static long[] advance(long[] point, List<Loop> loops, int direction) {
        long[] next = point.clone();
        for (Loop loop : loops) {
            next[loop.index] += direction * loop.step;
            if (next[loop.index] >= loop.first && next[loop.index] <= loop.last) {
                return next;
            }
            next[loop.index] = direction > 0 ? loop.first : loop.last;
        }
        return new long[0];
    }

    private boolean isAmongNewest(long[] point, int count) {
        return points.stream().limit(count).anyMatch(each -> Arrays.equals(each, point));
    }
}
