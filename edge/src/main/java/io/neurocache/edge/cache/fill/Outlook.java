package io.neurocache.edge.cache.fill;

import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.KeyedFields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.exchange.Purpose;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What one cacheable response suggests about the next response for the same URL.
 *
 * @param varied the request headers on which the response depends, in lower case. Those of the
 *     request's {@link KeyedFields} are left out, because the node always passes them on.
 * @param isApi whether the response is JSON that was given a lifetime
 */
public record Outlook(
        SharingTerms terms, List<String> varied, boolean isHtml, boolean isJson, boolean isApi) {
    /** What the node assumes about an object in a bucket that it has not seen yet. */
    public static final Outlook NEW_BUCKET_OBJECT =
            new Outlook(
                    new SharingTerms(Sender.NODE, true),
                    List.of(),
                    /* isHtml= */ false,
                    /* isJson= */ false,
                    /* isApi= */ false);

    private static final Pattern JSON = Pattern.compile("application/[\\w.+-]{0,100}json");

    /** Returns the outlook that a response gives for requests like the given one. */
    public static Outlook of(SharingTerms terms, RequestHead request, Fields response) {
        Set<String> varied = VaryKey.nominated(response);
        KeyedFields.names(request.fields()).forEach(varied::remove);
        boolean isJson = MediaTypes.isJson(response);
        // Many URLs have the same names, and outlooks are kept for a long time.
        return new Outlook(
                terms,
                varied.isEmpty()
                        ? List.of()
                        : List.copyOf(varied.stream().map(String::intern).toList()),
                MediaTypes.of(response).equals("text/html"),
                isJson,
                isJson && terms.storedFrom() != Sender.NODE);
    }

    /** Returns the same outlook for a response that only the node's own request may store. */
    public Outlook inDoubt() {
        return new Outlook(terms.fromNodeOnly(), varied, isHtml, isJson, isApi);
    }

    /** Returns the node's own request for the expected response. */
    public OwnRequest request(Purpose purpose) {
        return new OwnRequest(purpose, varied, isApi);
    }

    /**
     * Returns whether a request needs the check in {@link #fits}. Most hits can skip it, and so
     * avoid decoding the response's headers.
     */
    public static boolean mayNotFit(SharingTerms terms, Fields request) {
        return (terms.isGuessedPage() && asksForJson(request))
                || UpstreamFields.unlistedSelector(request, List.of()) != null;
    }

    private static boolean asksForJson(Fields request) {
        String accepted = request.first("Accept");
        return accepted != null
                && accepted.startsWith("application/")
                && JSON.matcher(accepted).lookingAt();
    }

    /**
     * Returns whether the response has the form that a request asks for. Applications serve
     * fragments at the URL of a whole page, and often omit Vary from that page. An origin that
     * gives a page no lifetime does not expect a cache, so it may also serve JSON there without
     * Vary.
     */
    public boolean fits(Fields request) {
        if (UpstreamFields.unlistedSelector(request, varied) != null) {
            return !isHtml && !terms.isGuessedPage();
        }
        return !terms.isGuessedPage()
                || isJson
                || varied.contains("accept")
                || !asksForJson(request);
    }
}
