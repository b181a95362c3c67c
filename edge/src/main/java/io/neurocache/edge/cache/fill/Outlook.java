package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.VaryKey;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What one cacheable response suggests about the next response for the same URL.
 *
 * @param varied the request headers on which the response depends, in lower case
 */
public record Outlook(SharingTerms terms, List<String> varied, boolean isJson) {
    /** What the node assumes about a static file that it has not seen yet. */
    private static final SharingTerms OF_NEW_FILE = new SharingTerms(Sender.NODE, true);

    private static final Pattern WEB_ORIGIN = Pattern.compile("https?://[\\w.:-]+");
    private static final String ORIGIN = "origin";

    /** Returns the outlook that a response gives for requests like the given one. */
    public static Outlook of(SharingTerms terms, RequestHead request, Fields response) {
        return new Outlook(terms, variedBy(request, response), MediaTypes.isJson(response));
    }

    /** Returns the request headers on which a response depends, in lower case. */
    static List<String> variedBy(RequestHead request, Fields response) {
        Set<String> varied = VaryKey.nominated(response);
        // Some servers send CORS headers only if the request has an Origin, and do not say so in
        // Vary.
        if (response.contains("Access-Control-Allow-Origin") && isCrossOrigin(request)) {
            varied.add(ORIGIN);
        }
        // Many URLs have the same names, and outlooks are kept for a long time.
        return varied.isEmpty()
                ? List.of()
                : List.copyOf(varied.stream().map(String::intern).toList());
    }

    /** Returns the outlook for a static file that the node has not seen yet. */
    public static Outlook ofNewFile(RequestHead request) {
        return new Outlook(
                OF_NEW_FILE,
                isCrossOrigin(request) ? List.of(ORIGIN) : List.of(),
                /* isJson= */ false);
    }

    private static boolean isCrossOrigin(RequestHead request) {
        String origin = request.fields().combined(ORIGIN);
        return origin != null
                && WEB_ORIGIN.matcher(origin).matches()
                && !origin.endsWith("//" + request.authority());
    }

    /**
     * Returns whether a request asks for a fragment of a page or for JSON. Any other request {@link
     * #fits}.
     */
    public static boolean asksForSpecialForm(Fields request) {
        return asksForJson(request) || UpstreamFields.unlistedSelector(request, List.of()) != null;
    }

    private static boolean asksForJson(Fields request) {
        String accepted = request.first("Accept");
        return accepted != null && accepted.startsWith("application/json");
    }

    /**
     * Returns whether the response has the form that a request asks for. An origin that gives a
     * page no lifetime does not expect a cache, so it may serve fragments or JSON at the same URL
     * without Vary.
     */
    public boolean fits(Fields request) {
        return !terms.isGuessedPage()
                || (UpstreamFields.unlistedSelector(request, varied) == null
                        && (isJson || varied.contains("accept") || !asksForJson(request)));
    }
}
