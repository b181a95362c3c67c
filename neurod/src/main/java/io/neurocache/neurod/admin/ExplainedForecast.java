package io.neurocache.neurod.admin;

import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.advice.Diagnosis;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.predict.warm.Warmer;
import java.util.Locale;

/**
 * A {@link Forecast} of the visits to a URL and the resulting prefetch decision, each with a
 * sentence that explains it to the operator.
 */
record ExplainedForecast(
        long lifetimeS,
        double chance,
        double minChance,
        String decision,
        String text,
        String decisionText) {
    static ExplainedForecast of(Forecast forecast) {
        return new ExplainedForecast(
                Math.round(forecast.lifetimeSeconds()),
                forecast.chance(),
                Warmer.MIN_CHANCE,
                Units.label(forecast.decision()),
                text(forecast),
                decisionText(forecast));
    }

    private static String text(Forecast forecast) {
        if (forecast.lifetimeSeconds() == 0) {
            return "There is no forecast because the object is not eligible for prefetching.";
        }
        double seconds = forecast.lifetimeSeconds();
        long millis = seconds < 1 ? Math.round(seconds * 1_000) : Math.round(seconds) * 1_000;
        return String.format(
                Locale.ROOT,
                "The chance of a visit in the next %s is %s.",
                Diagnosis.duration(millis),
                percent(forecast.chance()));
    }

    private static String decisionText(Forecast forecast) {
        String minimum = "the minimum of " + percent(Warmer.MIN_CHANCE);
        return switch (forecast.decision()) {
            case REFRESH ->
                    "The object would be refreshed if it expired now, because that chance reaches "
                            + minimum
                            + ".";
            case KEPT_WARM ->
                    "The page is kept warm: it is refreshed before it becomes too old, and after an"
                            + " edit.";
            case NO_ALLOWANCE ->
                    "Not refreshed: what is left of the origin's daily allowance (--prefetch-time)"
                            + " is reserved for URLs that are more likely to be visited.";
            case UNLIKELY -> "Not refreshed: that chance is below " + minimum + ".";
            case ONE_CLIENT -> "Not refreshed: only one client has requested the object.";
            case NOT_CACHEABLE ->
                    "Not refreshed: the object cannot be prefetched, or its last refreshes failed.";
            case FORBIDDEN ->
                    "Not refreshed: the route does not allow prefetching, or the origin is"
                            + " failing.";
            case OFF -> "Not refreshed: prefetching is off.";
        };
    }

    /** Rounds down, so that a chance just below the minimum does not appear to reach it. */
    private static String percent(double chance) {
        return (int) (100 * chance) + " %";
    }
}
