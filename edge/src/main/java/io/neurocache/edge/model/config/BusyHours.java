package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.time.LocalTime;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A time of the day when origins are slow or cannot be reached, such as during a backup.
 *
 * @param start in the time zone of the node
 * @param end another time; on the next day if it is earlier than the start
 */
public record BusyHours(LocalTime start, LocalTime end) {
    private static final Pattern FORM =
            Pattern.compile("((?:[01]\\d|2[0-3]):[0-5]\\d)-((?:[01]\\d|2[0-3]):[0-5]\\d)");

    private static final int MINUTES_PER_DAY = 24 * 60;

    /** Parses hours such as {@code 01:00-05:30}. */
    public static BusyHours parse(String text) {
        Matcher matcher = FORM.matcher(text);
        Check.argument(
                matcher.matches() && !matcher.group(1).equals(matcher.group(2)),
                "must be two different times of the day, such as 01:00-05:00");
        return new BusyHours(LocalTime.parse(matcher.group(1)), LocalTime.parse(matcher.group(2)));
    }

    /**
     * Returns whether objects should be kept for these hours: during them, and before them for as
     * long as they last. Later would be too late, since only requested objects enter a cache.
     */
    public boolean areNear(LocalTime now) {
        int length = minutes(start, end);
        return minutes(start, now) < length || minutes(now, start) <= length;
    }

    private static int minutes(LocalTime from, LocalTime to) {
        int minutes = (to.toSecondOfDay() - from.toSecondOfDay()) / 60;
        return Math.floorMod(minutes, MINUTES_PER_DAY);
    }

    /** Returns them as {@link #parse} accepts them. */
    @Override
    public String toString() {
        return start + "-" + end;
    }
}
