package io.neurocache.neurod.admin;

import io.neurocache.edge.http.UrlText;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.predict.warm.Warmer;
import java.util.List;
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
        List<String> files,
        String text,
        String decisionText) {
    static ExplainedForecast of(Forecast forecast) {
        return new ExplainedForecast(
                Math.round(forecast.lifetimeSeconds()),
                forecast.chance(),
                Warmer.MIN_CHANCE,
                Diagnosis.label(forecast.decision()),
                forecast.files().stream().map(UrlText::of).toList(),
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
                "The chance of a visit within the object's lifetime of %s is %s.",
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
            case NO_SAVINGS ->
                    "Not refreshed: the renders that the node has saved go to pages that people are"
                            + " more likely to visit.";
            case UNLIKELY -> "Not refreshed: that chance is below " + minimum + ".";
            case UNPROVEN ->
                    "Not refreshed: that chance reaches "
                            + minimum
                            + ", but too few forecasts for this origin have come true so far.";
            case NO_BUDGET ->
                    "Not refreshed: the prefetch budget for the object's origin is used up.";
            case ONE_CLIENT -> "Not refreshed: only one client has requested the object.";
            case UNUSED -> "Not refreshed: the object's last few refreshes went unused.";
            case NOT_CACHEABLE ->
                    forecast.lifetimeSeconds() > 0
                            ? "Not refreshed: the object's lifetime is too short."
                            : "Not refreshed: the object cannot be prefetched, or its last refresh"
                                    + " failed.";
            case FORBIDDEN ->
                    "Not refreshed: the route does not allow prefetching, the origin is failing, or"
                            + " the node is busy.";

            case OFF -> "Not refreshed: prefetching is off.";
        };
    }

    /** Rounds down, so that a chance just below the minimum does not appear to reach it. */
    private static String percent(double chance) {
        return (int) (100 * chance) + " %";
    }
}
