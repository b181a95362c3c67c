package io.neurocache.predict.replay;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How objects expire in a replay.
 *
 * @param seconds for which a response is fresh; infinite if nothing expires
 * @param budget extra requests to keep objects warm, as a share of those without
 */
record Lifetime(double seconds, double budget) {
    static final Lifetime FOREVER = new Lifetime(Double.POSITIVE_INFINITY, 0);

    private static final Pattern DURATION = Pattern.compile("([1-9][0-9]{0,8})([smhd])");
    private static final Pattern PERCENT = Pattern.compile("0|[0-9]{1,4}(\\.[0-9]+)?%");
    private static final int[] UNIT_SECONDS = {1, 60, 3_600, 86_400};

    /**
     * Parses a time like {@code 10m}, which is empty for forever, and a budget like {@code 25%}.
     *
     * @throws IllegalArgumentException if either has another form
     */
    static Lifetime parse(String ttl, String budget) {
        if (!PERCENT.matcher(budget).matches()) {
            throw new IllegalArgumentException(
                    "--prefetch-budget must be like 25% or 0, not \"" + budget + '"');
        }
        if (ttl.isEmpty()) {
            return FOREVER;
        }
        Matcher time = DURATION.matcher(ttl);
        if (!time.matches()) {
            throw new IllegalArgumentException(
                    "--ttl must be like 30s, 10m, 1h or 7d, not \"" + ttl + '"');
        }
        return new Lifetime(
                Double.parseDouble(time.group(1)) * UNIT_SECONDS["smhd".indexOf(time.group(2))],
                Double.parseDouble(budget.replace("%", "")) / 100);
    }

    boolean expires() {
        return Double.isFinite(seconds);
    }
}
