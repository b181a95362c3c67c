package io.neurocache.edge.http.rules;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.http.Fields;
import java.util.Objects;

/**
 * Recognizes the requests of browsers. Origins often treat scripts and crawlers as they treat the
 * node, so only a browser's response shows what the site really sends.
 */
public final class Browsers {
    private Browsers() {}

    /**
     * Returns whether a request looks like a browser's. Many tools call themselves Mozilla too, but
     * they either add that they are only compatible, or lack a browser's other headers.
     */
    public static boolean haveSent(Fields request) {
        String userAgent = Objects.requireNonNullElse(request.first("User-Agent"), "");
        return Crawlers.isBrowser(userAgent)
                && !userAgent.contains("compatible;")
                && (request.contains("Accept-Language")
                        || request.contains("Sec-Fetch-Dest")
                        || String.valueOf(request.first("Accept")).startsWith("text/html"));
    }
}
