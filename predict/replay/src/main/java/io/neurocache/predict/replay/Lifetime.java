package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * How objects expire in a replay.
 *
 * @param seconds for which a response is fresh; infinite if nothing expires
 * @param budget extra requests to keep objects warm, as a share of those without
 */
record Lifetime(double seconds, double budget) {
    static final Lifetime FOREVER = new Lifetime(Double.POSITIVE_INFINITY, 0);

    private static final Pattern PERCENT = Pattern.compile("0|[0-9]{1,4}(\\.[0-9]+)?%");

    /**
     * Parses a time like {@code 10m}, which is empty for forever, and a budget like {@code 25%}.
     *
     * @throws IllegalArgumentException if either has another form
     */
    static Lifetime parse(String ttl, String budget) {
        Check.argument(
                PERCENT.matcher(budget).matches(),
                "--prefetch-budget must be like 25% or 0, not \"" + budget + '"');
        if (ttl.isEmpty()) {
            return FOREVER;
        }
        Check.argument(
                ttl.matches("[1-9][0-9]{0,8}[smhd]"),
                "--ttl must be like 30s, 10m, 1h or 7d, not \"" + ttl + '"');
        long seconds = Duration.parse((ttl.endsWith("d") ? "P" : "PT") + ttl).toSeconds();
        return new Lifetime((double) seconds, Double.parseDouble(budget.replace("%", "")) / 100);
    }

    boolean expires() {
        return Double.isFinite(seconds);
    }
}
