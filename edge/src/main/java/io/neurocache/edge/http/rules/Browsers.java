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
     * Returns whether a request is from one of the site's readers, who get no copy that only others
     * have confirmed. For a page, these are the browsers that name a language, which monitors and
     * scrapers often omit. For an image, they are the browsers on the site's own pages, which may
     * have another host under the same domain. A subdomain of the image's host is another site.
     *
     * @param key the cache key of the requested URL
     */
    public static boolean isReader(Fields request, String key, Fields response) {
        if (!haveSent(request)) {
            return false;
        }
        if (MediaTypes.isHtml(response)) {
            return request.contains("Accept-Language");
        }
        AbsoluteUrl url = AbsoluteUrl.ofKey(key);
        String referrer = request.first("Referer");
        AbsoluteUrl page = referrer == null ? null : url.resolve(referrer);
        if (page != null && (isWithin(url, page) || isWithin(page, url))) {
            return isWithin(url, page);
        }
        // Browsers send this header only over HTTPS.
        String relation = request.first("Sec-Fetch-Site");
        return "same-origin".equals(relation) || "same-site".equals(relation);
    }

    /** Returns whether the first host is the second or its subdomain, apart from any "www.". */
    private static boolean isWithin(AbsoluteUrl url, AbsoluteUrl other) {
        String domain = other.host().startsWith("www.") ? other.host().substring(4) : other.host();
        return ("." + url.host()).endsWith("." + domain);
    }
}
