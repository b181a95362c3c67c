package io.neurocache.edge.http.rules;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.http.Fields;
import java.util.Objects;

/**
 * Recognizes the requests of a site's readers. Origins often treat scripts, crawlers and hotlinks
 * as they treat the node, so only a reader's response shows what the site really sends.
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

    /**
     * Returns whether a browser has sent a request from one of the site's own pages.
     *
     * @param key the cache key of the requested URL
     */
    public static boolean haveSentFromOwnPage(Fields request, String key) {
        if (!haveSent(request)) {
            return false;
        }
        if (String.valueOf(request.first("Sec-Fetch-Site")).startsWith("same-")) {
            return true;
        }
        // Browsers send that header only over HTTPS.
        AbsoluteUrl url = AbsoluteUrl.ofKey(key);
        String referrer = request.first("Referer");
        AbsoluteUrl page = referrer == null ? null : url.resolve(referrer);
        return page != null && (isWithin(url, page) || isWithin(page, url));
    }

    /** Returns whether the first host is the second or its subdomain, apart from any "www.". */
    private static boolean isWithin(AbsoluteUrl url, AbsoluteUrl other) {
        String domain = other.host().startsWith("www.") ? other.host().substring(4) : other.host();
        return ("." + url.host()).endsWith("." + domain);
    }
}
