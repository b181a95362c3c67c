package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FirstLanguage;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.glob.Glob;
import java.util.List;
import java.util.Set;

/**
 * The rules of {@code sharing: guest-pages}, which caches the pages of an application that does not
 * expect a cache.
 *
 * <p>A <i>guest page</i> is an HTML page with status 200 that works without its visitor's session.
 * It gets the route's lifetime whatever its Cache-Control header says, and is stored without its
 * cookies. Like any other guess, it is stored only from the node's own request, and is served only
 * to anonymous visitors.
 *
 * <p>Only the body shows whether a page needs its session, so a page is a guest page only if it has
 * the {@link Label} that says so.
 */
public final class GuestPages {
    /** Directives that say nothing. They are targeted, so that Expires is ignored as well. */
    private static final CacheControl.Response SILENT =
            CacheControl.ofResponse(Fields.of("CDN-Cache-Control", "none"));

    private GuestPages() {}

    /**
     * Returns whether a response becomes a guest page unless its body prevents that. This is not
     * the case if the origin has made the page cacheable itself, or has sent instructions for CDNs.
     */
    public static boolean isCandidate(ResponseHead response) {
        Fields fields = response.fields();
        return response.status() == StatusCodes.OK
                && MediaTypes.isHtml(fields)
                && CacheControl.decidingHeader(fields).equals("Cache-Control")
                && (fields.contains("Set-Cookie") || statedSeconds(fields) <= 0);
    }

    /** Returns the lifetime that the origin has chosen, which is not positive if there is none. */
    private static long statedSeconds(Fields response) {
        CacheControl.Response directives = CacheControl.ofResponse(response);
        return directives.allowsReuse(Set.of())
                        && !Freshness.isDefaultOfNextJs(response, directives)
                ? Math.max(directives.maxAge(), directives.sharedMaxAge())
                : 0;
    }

    static boolean isGuestPage(Fields response, StorePolicy policy) {
        return policy.sharesGuestPages() && Label.in(response).is(Label.GUEST_PAGE);
    }

    /**
     * Returns whether a response is shared by all visitors with the same {@link FirstLanguage}.
     * This applies to the pages that the node may request itself, unless the origin says that the
     * whole header matters.
     */
    static boolean isSharedByFirstLanguage(
            String target, ResponseHead response, StorePolicy policy) {
        return policy.keyFields().sharesByFirstLanguage()
                && policy.sharesGuestPages()
                && response.status() == StatusCodes.OK
                && MediaTypes.isHtml(response.fields())
                && !Tokens.has(response.fields(), "Vary", FirstLanguage.SOURCE)
                && !SharingRules.hasToken(target);
    }

    /**
     * Returns the directives of a response that the cache obeys under the given policy. Those of a
     * guest page count only if they give it a shorter lifetime than the route does.
     */
    static CacheControl.Response directivesOf(Fields response, StorePolicy policy) {
        if (isGuestPage(response, policy)) {
            long seconds = statedSeconds(response);
            if (seconds <= 0 || seconds > policy.ttlSeconds()) {
                return SILENT;
            }
        }
        return CacheControl.ofResponse(response);
    }

    /**
     * Returns a guest page's headers without the cookies that can be dropped, and any other headers
     * unchanged. A cookie that selects another variant stays, and so keeps the page from being
     * stored. That does not apply to a language that a guest gets for the first time.
     */
    static Fields withoutSession(Fields request, Fields response, StorePolicy policy) {
        if (!isGuestPage(response, policy)) {
            return response;
        }
        List<String> sent = Tokens.cookies(request);
        return response.without(line -> {
            if (!line.isNamed("Set-Cookie")) {
                return false;
            }
            String pair = Cookies.pairOf(line.value());
            String name = Cookies.name(pair);
            return !Glob.anyMatches(policy.keyFields().cookies(), name)
                    || sent.contains(pair)
                    || (KeyFields.isLanguage(pair)
                            && sent.stream().map(Cookies::name).noneMatch(name::equals));
        });
    }
}
