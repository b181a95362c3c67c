package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.UrlText;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Adds header names to a response's Vary header unless the origin allows the response to be reused
 * without revalidation. Any other origin may not expect a cache, so it has no reason to list the
 * request headers that it uses.
 *
 * <p>Pages often echo a request header, for example the referrer in a "back" link. Varying by these
 * headers all the time would defeat caching, so a page varies by one of them only if the value
 * could do harm when shown to someone else. The first request with harmless values then fetches a
 * copy that is served to everyone.
 */
public final class ImpliedVary {
    private static final String REFERER = "Referer";
    private static final List<String> ECHOED = List.of(REFERER, "User-Agent", "Accept-Language");
    private static final String DESTINATION = "Sec-Fetch-Dest";

    /** Matches the content types of XML documents, including SVG, in which browsers run scripts. */
    private static final Pattern XML = Pattern.compile("[/+]x[ms]l\\b");

    /** Matches a referrer without a path, which is what browsers send to other sites by default. */
    private static final Pattern SITE_ONLY = Pattern.compile("https?://[\\w.:-]+/");

    /**
     * Matches a character that can break out of HTML text, a quoted attribute or a JavaScript
     * string, or that starts a template expression. Character references count too, because
     * browsers decode them in attributes such as {@code onclick}.
     */
    private static final Pattern MARKUP =
            Pattern.compile(
                    "(?i)[<>\"'`{\\\\]|%(?:3C|3E|22|27|60|5C|7B)|&(?:#|\\w++;|(?:quot|lt|gt)(?![a-z0-9=]))");

    private ImpliedVary() {}

    /** Returns the response with the implied header names added to Vary. */
    static ResponseHead addTo(
            ResponseHead response, RequestHead request, Freshness freshness, StorePolicy policy) {
        Freshness.Source source = freshness.source();
        // Revalidating on every request is no protection, because a validator that is based on a
        // modification time or a revision stays the same whatever the page echoes.
        if (source.isExplicit() && Storability.hasStatedLifetime(freshness)) {
            return response;
        }
        Fields fields = response.fields();
        String type = StorePolicy.typeOf(fields);
        // Applications often serve these formats at the URL of an HTML page.
        if (source == Freshness.Source.DEFAULT
                && (type.contains("json") || type.contains("markdown"))) {
            fields = CompressionRules.withVary(fields, "Accept");
        }
        if (mayRunScripts(type) || fields.contains("Location")) {
            for (String name : ECHOED) {
                // A page that may be restricted by IP address is fetched without the referrer.
                boolean wasSent =
                        !name.equals(REFERER) || !policy.needsAddressCheck(fields, freshness);
                if (wasSent && isUnsafeToEcho(request, name)) {
                    boolean isSafeAsImage = name.equals(REFERER) && isEmbeddedSvg(request, fields);
                    fields = CompressionRules.withVary(fields, isSafeAsImage ? DESTINATION : name);
                }
            }
        }
        return response.withFields(fields);
    }

    /**
     * Returns whether refetching a shared response for this request would replace it with a copy
     * that is restricted because of the request's referrer.
     *
     * @param stored the stored response, whose replacement is assumed to have the same headers
     */
    public static boolean wouldRestrictByReferer(
            ResponseHead stored, RequestHead request, Freshness freshness, StorePolicy policy) {
        Fields with = addTo(stored, request, freshness, policy).fields();
        Fields without = addTo(stored, request.without(REFERER), freshness, policy).fields();
        return !Tokens.list(with, "Vary").equals(Tokens.list(without, "Vary"))
                && !Tokens.has(stored.fields(), "Vary", REFERER);
    }

    /**
     * Returns the request to pass to {@link #addTo} after a 304. The stored body cannot echo the
     * request that merely revalidated it, so this method removes the request headers that might
     * otherwise be added to Vary.
     */
    static RequestHead forRevalidation(RequestHead request) {
        RequestHead result = request;
        for (String name : ECHOED) {
            result = result.without(name);
        }
        return result;
    }

    /**
     * Returns whether an SVG was requested as an image, with a referrer that names only a site.
     * Browsers disable scripts and links in images, so all embedding sites can share such a copy as
     * long as it is not served as a document.
     */
    private static boolean isEmbeddedSvg(RequestHead request, Fields response) {
        String referrer = request.fields().combined(REFERER);
        return StorePolicy.typeOf(response).startsWith("image/svg+xml")
                && !response.contains("Location")
                && "image".equals(UpstreamFields.sharedValue(request.fields(), DESTINATION))
                && referrer != null
                && SITE_ONLY.matcher(referrer).matches();
    }

    private static boolean mayRunScripts(String type) {
        // Browsers may render a response without a valid content type as HTML.
        return type.contains("html") || !type.contains("/") || XML.matcher(type).find();
    }

    private static boolean isUnsafeToEcho(RequestHead request, String name) {
        String value = UpstreamFields.sharedValue(request.fields(), name);
        return value != null
                && (MARKUP.matcher(value).find()
                        || (name.equals(REFERER) && !isOrdinaryPage(value, request.authority())));
    }

    /** Returns whether a URL is on the given site and contains neither a token nor another URL. */
    private static boolean isOrdinaryPage(String url, String authority) {
        String site = (url.startsWith("https:") ? "https://" : "http://") + authority;
        if (authority.isEmpty() || !url.startsWith(site + "/")) {
            return false;
        }
        String target = url.substring(site.length());
        return !target.contains("//")
                && target.chars().noneMatch(Character::isWhitespace)
                && !UrlText.mayContainToken(target);
    }
}
