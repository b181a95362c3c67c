package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;

/**
 * The speculation rules (HTML Standard §7.6) behind {@code prefetch: links}. They make a browser
 * request a page as soon as a visitor presses a link to it.
 *
 * <p>A link may perform an action, such as signing the visitor out, and a press does not always
 * become a click. The edge therefore answers these requests only from its cache, and recognizes
 * them by the rule's tag.
 */
public final class SpeculationRules {
    /** The response header that points a browser to the rules. */
    public static final String NAME = "Speculation-Rules";

    /** The path at which the edge serves the rules. */
    public static final String PATH = "/.well-known/neurocache/speculation-rules.json";

    public static final String MEDIA_TYPE = "application/speculationrules+json";

    private static final String TAG = "\"neurocache\"";

    /**
     * The rules file. The tag must stay inside the rule, because a browser that does not support
     * tags then discards the rule, instead of sending requests that the edge cannot recognize. The
     * second selector excludes every link of a page that has inline rules of its own.
     */
    public static final String JSON =
            """
            {"prefetch": [{
              "tag": %s,
              "eagerness": "conservative",
              "where": {"and": [
                {"href_matches": "/*"},
                {"not": {"selector_matches": [
                  "[download]",
                  ":root:has(script[type=speculationrules]) :any-link"
                ]}}
              ]}
            }]}
            """
                    .formatted(TAG);

    private SpeculationRules() {}

    /**
     * Returns whether only these rules have caused a request. A request with additional tags was
     * also caused by the application's rules, and belongs to the application.
     */
    public static boolean haveCaused(Fields request) {
        return TAG.equals(request.first("Sec-Speculation-Tags"));
    }

    /**
     * Returns whether a request may be a browser's own request for a top-level page. Only such
     * pages get the rules, because a service worker that fetches pages for the browser may drop the
     * tag.
     */
    public static boolean isNavigation(Fields request) {
        String destination = request.first("Sec-Fetch-Dest");
        return destination == null || destination.equals("document");
    }

    /**
     * Returns whether a response is a successful HTML page that does not vary by cookies. Chromium
     * shows a prefetched page even if the click has changed a cookie in the meantime.
     */
    public static boolean isEligiblePage(ResponseHead response) {
        return response.status() == StatusCodes.OK
                && MediaTypes.of(response.fields()).equals("text/html")
                && !VaryKey.nominated(response.fields()).contains("cookie");
    }

    /**
     * Adds the header to a response if it is an eligible page that does not already point to other
     * rules.
     *
     * @param more the headers that are sent along with those of {@code response}
     */
    public static ResponseHead addTo(ResponseHead response, Fields more) {
        Fields all = response.fields().toBuilder().addAll(more).build();
        return isEligiblePage(response.withFields(all)) && !all.contains(NAME)
                ? response.withFields(
                        response.fields().toBuilder().add(NAME, '"' + PATH + '"').build())
                : response;
    }
}
