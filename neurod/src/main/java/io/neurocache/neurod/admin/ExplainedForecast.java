package io.neurocache.neurod.admin;

import io.neurocache.edge.http.UrlText;
import io.neurocache.predict.warm.Forecast;
import java.util.List;
import java.util.Locale;

/**
 * A {@link Forecast} of the visits to a URL and the resulting prefetch decision, each with a
 * sentence that explains it to the operator.
 */
record ExplainedForecast(
        long lifetimeS,
        double chance,
        double worth,
        double price,
        String decision,
        List<String> files,
        String text,
        String decisionText) {
    static ExplainedForecast of(Forecast forecast) {
        return new ExplainedForecast(
                Math.round(forecast.lifetimeSeconds()),
                forecast.chance(),
                forecast.worth(),
                forecast.price(),
                Diagnosis.label(forecast.decision()),
                forecast.files().stream().map(UrlText::of).toList(),
                text(forecast),
                decisionText(forecast));
    }

    private static String text(Forecast forecast) {
        if (forecast.lifetimeSeconds() == 0) {
            return "There is no forecast because the object has no freshness lifetime.";
        }
        double seconds = forecast.lifetimeSeconds();
        long millis = seconds < 1 ? Math.round(seconds * 1_000) : Math.round(seconds) * 1_000;
        return String.format(
                Locale.ROOT,
                "The chance of a visit within the object's lifetime of %s is %.0f %%.",
                Diagnosis.duration(millis),
                100 * forecast.chance());
    }

    private static String decisionText(Forecast forecast) {
        String price =
                String.format(
                        Locale.ROOT,
                        "%.2f visits are expected, and the threshold is %.2f.",
                        forecast.worth(),
                        forecast.price());
        return switch (forecast.decision()) {
            case REFRESH -> "The object would be refreshed if it expired now: " + price;
            case BELOW_PRICE -> "The object would not be refreshed if it expired now: " + price;
            case NO_BUDGET ->
                    "Not refreshed: the prefetch budget for the object's origin is used up.";
            case ONE_CLIENT -> "Not refreshed: only one client has requested the object.";
            case UNUSED -> "Not refreshed: the object's last few refreshes went unused.";
            case NOT_CACHEABLE ->
                    forecast.lifetimeSeconds() > 0
                            ? "Not refreshed: the object's lifetime is too short."
                            : "Not refreshed: the object is not cacheable, or its last refresh"
                                    + " failed.";
            case FORBIDDEN ->
                    "Not refreshed: the route does not allow prefetching, the origin is failing, or"
                            + " the node is busy.";
            case SERVED_STALE ->
                    "Not refreshed: visitors will get the expired copy without waiting.";
            case OFF -> "Not refreshed: prefetching is off.";
        };
    }
}
