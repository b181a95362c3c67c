package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.StorePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Chooses the headers that are exchanged with the target of a followed redirect. The target
 * supplies only the content. It learns nothing about the client, and cannot set cookies, purge
 * pages or make a response public, because it does not know why the origin granted access.
 */
final class RedirectFields {
    private static final String CACHE_CONTROL = "Cache-Control";

    /**
     * The request headers that the target receives. {@code If-Modified-Since} is omitted because
     * the origin may now redirect to a different file that is older than the stored one.
     */
    private static final List<String> FORWARDED =
            List.of(
                    "Range",
                    "If-Range",
                    "If-Match",
                    "If-None-Match",
                    "If-Unmodified-Since",
                    "CDN-Loop");

    private static final Fields SENDER = Fields.of("User-Agent", "NeuroCache", "Accept", "*/*");

    /** The response headers that describe the content, and therefore come only from the target. */
    private static final List<String> OF_CONTENT =
            List.of(
                    "Content-Type",
                    "Content-Length",
                    "Content-Encoding",
                    "Content-Language",
                    "Content-Range",
                    "Content-Digest",
                    "Content-MD5",
                    "Digest",
                    ReprDigest.NAME,
                    "Accept-Ranges",
                    "ETag",
                    "Last-Modified",
                    "Retry-After");

    /**
     * The response headers that protect browsers from untrusted files, which either server may
     * send.
     */
    private static final List<String> PROTECTIONS =
            List.of("Content-Disposition", "Content-Security-Policy", "X-Content-Type-Options");

    /**
     * Matches the Cache-Control directives that specify a lifetime but do not make a response
     * public.
     */
    private static final Pattern LIFETIME = Pattern.compile("(?i)max-age=.*|immutable");

    private static final Pattern RESTRICTION = Pattern.compile("(?i)no-.*|private.*");

    private RedirectFields() {}

    /** Returns the headers for the target, given the headers that were sent to the origin. */
    static Fields toTarget(Fields toOrigin) {
        return SENDER.toBuilder().addAll(only(toOrigin, FORWARDED)).build();
    }

    /**
     * Combines the headers of the origin's redirect with the target's response.
     *
     * @param isAnonymous whether the client sent nothing that could be a credential. Only then does
     *     the target's lifetime apply, because the cache is more willing to share a response that
     *     has a lifetime.
     * @param maxTtlSeconds the longest lifetime to accept from the target if the redirect specifies
     *     none. A longer lifetime is dropped, so that the route's default applies.
     */
    static ResponseHead merge(
            Fields redirect, ResponseHead response, boolean isAnonymous, long maxTtlSeconds) {
        Fields target = response.fields();
        Fields.Builder merged =
                only(target, OF_CONTENT).toBuilder().addAll(only(target, PROTECTIONS));
        if (response.status() >= 400) {
            // An error such as an expired signature must not inherit the lifetime of the file.
            return response.withFields(merged.add(CACHE_CONTROL, "no-store").build());
        }
        Fields.Builder own = HopByHop.endToEnd(redirect).toBuilder().remove("Location");
        OF_CONTENT.forEach(own::remove);
        if (target.contains("Content-Disposition")) {
            own.remove("Content-Disposition");
        }
        merged.addAll(own.build());
        if (!redirect.contains(CACHE_CONTROL) && !redirect.contains("Expires")) {
            merged.setAll(cachingHeaders(target, isAnonymous, maxTtlSeconds));
        }
        return response.withFields(merged.build());
    }

    /** Returns the caching headers for a response whose redirect has none. */
    private static Fields cachingHeaders(Fields target, boolean isAnonymous, long maxTtlSeconds) {
        boolean inherits =
                isAnonymous && maxTtlSeconds > 0 && lifetimeSeconds(target) <= maxTtlSeconds;
        List<String> directives = new ArrayList<>();
        for (String element : Tokens.list(target, CACHE_CONTROL)) {
            directives.add(element);
            directives.addAll(CacheControl.hiddenRestrictions(element));
        }
        directives.removeIf(each ->
                !RESTRICTION.matcher(each).matches()
                        && !(inherits && LIFETIME.matcher(each).matches()));
        if (maxTtlSeconds == 0) {
            // Prevent caches from estimating a lifetime from the file's Last-Modified date.
            directives.add("max-age=0");
        }
        Fields.Builder headers =
                only(target, inherits ? List.of("Expires") : List.of()).toBuilder();
        if (!directives.isEmpty()) {
            headers.add(CACHE_CONTROL, String.join(", ", directives));
            if (inherits) {
                headers.addAll(only(target, List.of("Age")));
            }
        }
        return headers.build();
    }

    /**
     * Returns the lifetime that a target specifies, or {@link StorePolicy#UNLIMITED} if it cannot
     * be determined.
     */
    private static long lifetimeSeconds(Fields target) {
        long maxAge = CacheControl.ofResponse(only(target, List.of(CACHE_CONTROL))).maxAge();
        if (maxAge != CacheControl.ABSENT) {
            return maxAge;
        }
        long date = HttpDate.parse(target, "Date", 0);
        if (date == HttpDate.INVALID || !target.contains("Expires")) {
            return StorePolicy.UNLIMITED;
        }
        long expires = HttpDate.parse(target, "Expires", date);
        return expires == HttpDate.INVALID ? 0 : (expires - date) / 1000;
    }

    private static Fields only(Fields fields, List<String> names) {
        return fields.without(line -> !Tokens.isAmong(line.name(), names));
    }
}
