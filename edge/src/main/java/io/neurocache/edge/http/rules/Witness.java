package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;

/**
 * How close to a site the visitor is who got the same bytes as the node, in ascending order. An
 * origin may treat strangers as it treats the node, so nobody gets a copy that only more distant
 * visitors have confirmed.
 */
public enum Witness {
    NOBODY,

    /** A script, an app, a monitor, or a browser on another site's page. */
    OTHER,

    /**
     * A browser on a page of a parent or sibling host, such as {@code shop.example.com} for an
     * image on {@code img.example.com}. That may be the page for which the image is meant, or a
     * hotlink.
     */
    RELATIVE,

    /**
     * For a page, a browser that names a language, which monitors and scrapers often omit. For an
     * image, a browser on a page of the same host.
     */
    READER;

    /**
     * Returns how close the sender of a request is.
     *
     * @param key the cache key of the requested URL
     */
    public static Witness of(Fields request, String key, Fields response) {
        if (!Browsers.haveSent(request)) {
            return OTHER;
        }
        if (MediaTypes.isHtml(response)) {
            return request.contains("Accept-Language") ? READER : OTHER;
        }
        AbsoluteUrl url = AbsoluteUrl.ofKey(key);
        String referrer = request.first("Referer");
        AbsoluteUrl page = referrer == null ? null : url.resolve(referrer);
        if (page != null && isWithin(page, url)) {
            return isWithin(url, page) ? READER : OTHER;
        }
        if (page != null && isWithin(url, page)) {
            return RELATIVE;
        }
        // Browsers send this header only over HTTPS.
        return switch (request.first("Sec-Fetch-Site")) {
            case "same-origin" -> READER;
            case "same-site" -> RELATIVE;
            case null, default -> OTHER;
        };
    }

    /** Returns whether the first host is the second or its subdomain, apart from any "www.". */
    private static boolean isWithin(AbsoluteUrl url, AbsoluteUrl other) {
        String domain = other.host().startsWith("www.") ? other.host().substring(4) : other.host();
        return ("." + url.host()).endsWith("." + domain);
    }

    /** Returns whether this witness is closer to the site than the other. */
    public boolean isCloserThan(Witness other) {
        return compareTo(other) > 0;
    }

    /** Returns the closer of the two witnesses. */
    public Witness orCloser(Witness other) {
        return isCloserThan(other) ? this : other;
    }
}
