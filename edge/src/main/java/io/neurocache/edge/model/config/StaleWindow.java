package io.neurocache.edge.model.config;

import java.time.Duration;

/**
 * The value of the {@code stale-while-revalidate} setting.
 *
 * @param fixed how long every expired response may be served while it is revalidated
 * @param isAuto whether the node instead decides for each object, based on how often it changes
 */
public record StaleWindow(Duration fixed, boolean isAuto) {
    public static final StaleWindow OFF = new StaleWindow(Duration.ZERO, false);
    public static final StaleWindow AUTO = new StaleWindow(Duration.ZERO, true);

    @Override
    public String toString() {
        if (isAuto) {
            return "auto";
        }
        return fixed.isZero() ? "off" : Units.formatDuration(fixed);
    }
}
