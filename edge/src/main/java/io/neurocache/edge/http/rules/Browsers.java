package io.neurocache.edge.http.rules;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.http.Fields;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the requests of a site's readers. Origins often treat scripts, crawlers and hotlinks
 * as they treat the node, so only a reader's response shows what the site really sends.
 */
public final class Browsers {
    /** The {@link #audience} of the readers of the site itself. */
    public static final String READERS = "readers";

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
     * Returns who has sent a request, if it is someone who must not get a copy that only others
     * have confirmed. For a page, these are the browsers that name a language, which monitors and
     * scrapers often omit. For an image, they are the browsers on the site's own pages.
     *
     * @param key the cache key of the requested URL
     * @return {@link #READERS}, the host of a page under a related domain, which confirms an image
     *     only for itself, or null for anyone else
     */
    public static @Nullable String audience(Fields request, String key, Fields response) {
        if (!haveSent(request)) {
            return null;
        }
        if (MediaTypes.isHtml(response)) {
            return request.contains("Accept-Language") ? READERS : null;
        }
        // Browsers send this header only over HTTPS.
        String relation = request.first("Sec-Fetch-Site");
        AbsoluteUrl url = AbsoluteUrl.ofKey(key);
        String referrer = request.first("Referer");
        AbsoluteUrl page = referrer == null ? null : url.resolve(referrer);
        if ("same-origin".equals(relation) || (page != null && page.host().equals(url.host()))) {
            return READERS;
        }
        boolean isRelated =
                "same-site".equals(relation)
                        || (page != null && (isWithin(url, page) || isWithin(page, url)));
        return isRelated ? "//" + (page == null ? "" : page.host()) : null;
    }

    /** Returns whether the first host is the second or its subdomain, apart from any "www.". */
    private static boolean isWithin(AbsoluteUrl url, AbsoluteUrl other) {
        String domain = other.host().startsWith("www.") ? other.host().substring(4) : other.host();
        return ("." + url.host()).endsWith("." + domain);
    }
}
