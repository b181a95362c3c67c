package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.Storability.Reason;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The five rules that decide whose response is stored and who gets it. They only narrow what HTTP
 * and the route allow, so {@link Storability} comes first. Operators find them in
 * docs/guides/sharing.md.
 *
 * <ol>
 *   <li>A signed-in visitor's response is never stored.
 *   <li>An anonymous visitor's response is stored if the origin or the operator gave it a lifetime.
 *   <li>Anything else is a guess, and is stored only from the node's own anonymous request.
 *   <li>Signed-in visitors get only static files, and pages that the origin calls {@code public}
 *       with a positive lifetime.
 *   <li>A visitor can make a copy expire, but cannot remove it.
 * </ol>
 *
 * <p>With {@code sharing: as-stated}, RFC 9111 replaces rules 1 and 4 for responses whose origin
 * states a lifetime.
 */
public final class SharingRules {
    private SharingRules() {}

    /**
     * What follows from one response.
     *
     * @param storage whether the response is stored
     * @param terms the terms on which such a response is shared, or null if it would not be stored
     *     whoever had requested it
     * @param removesCopy whether the copy that the response fails to replace must be removed
     */
    public record Decision(
            Storability.Decision storage, @Nullable SharingTerms terms, boolean removesCopy) {
        /** Returns why the response is not stored, or null if it is stored. */
        public @Nullable Reason notStored() {
            return storage instanceof Storability.DoNotStore(Reason reason) ? reason : null;
        }
    }

    /**
     * Applies the rules to a response. This is a pure function.
     *
     * @param request the request that the origin answered
     */
    public static Decision decide(
            Sender sender,
            RequestHead request,
            ResponseHead response,
            ResponseTimes times,
            StorePolicy policy) {
        Storability.Decision allowed = Storability.decide(request, response, times, policy);
        boolean mayRemove =
                sender.compareTo(Sender.NODE) >= 0 && !StaleIfError.isOutage(response.status());
        if (!(allowed instanceof Storability.Store storable)) {
            return new Decision(allowed, null, mayRemove);
        }
        SharingTerms terms = termsOf(request.target(), storable, times, policy);
        Reason unfit = whyUnfit(sender, request.target(), storable, terms);
        if (unfit != null) {
            return new Decision(new Storability.DoNotStore(unfit), null, mayRemove);
        }
        Reason notYet = whyNotFrom(sender, request.fields(), response.fields(), terms);
        return new Decision(
                notYet == null ? storable : new Storability.DoNotStore(notYet),
                terms,
                /* removesCopy= */ false);
    }

    private static SharingTerms termsOf(
            String target, Storability.Store storable, ResponseTimes times, StorePolicy policy) {
        ResponseHead head = storable.head();
        Freshness freshness = storable.freshness();
        CacheControl.Response directives = CacheControl.ofResponse(head.fields());
        Freshness ofOrigin = Freshness.of(head, directives, times, StorePolicy.DEFAULT);
        boolean isStated =
                ofOrigin.source().isExplicit()
                        && ofOrigin.freshnessLifetimeMillis() > 0
                        && !Freshness.isDefaultOfNextJs(head.fields(), directives);
        boolean isPromised = isStated && directives.allowsReuse(Set.of());
        if (isPromised && policy.sharing() == StorePolicy.Sharing.AS_STATED) {
            return SharingTerms.UNRESTRICTED;
        }
        boolean hasLifetime =
                Storability.isEverFresh(freshness)
                        && (isStated || isFromOperator(storable, policy));
        boolean isForEveryone =
                StaticFiles.isStatic(target, head.fields())
                        || (isPromised && directives.isPublic());
        return new SharingTerms(
                hasLifetime ? Sender.ANONYMOUS : Sender.NODE,
                isForEveryone && StatusCodes.isSuccess(head.status()));
    }

    private static boolean isFromOperator(Storability.Store storable, StorePolicy policy) {
        int status = storable.head().status();
        return switch (storable.freshness().source()) {
            case FIXED -> true;
            case DEFAULT, OVERRIDDEN ->
                    policy.configuredTtlSeconds() > 0 || policy.ttlSeconds(status) != null;
            // The lifetime of an error is never estimated, so it comes from error-ttl.
            case HEURISTIC -> status >= StatusCodes.FIRST_ERROR;
            case EXPLICIT, EXPIRES, NONE -> false;
        };
    }

    /**
     * Returns why the node does not guess about this response or trust its own request, or null if
     * it does.
     */
    private static @Nullable Reason whyUnfit(
            Sender sender, String target, Storability.Store storable, SharingTerms terms) {
        boolean isGuess = terms.storedFrom() == Sender.NODE;
        if (sender == Sender.IRRELEVANT || !(isGuess || sender == Sender.NODE)) {
            return null;
        }
        if (!StatusCodes.isSuccess(storable.head().status())) {
            // A redirect or an error may be how the origin turns away the node's address.
            return Reason.STATUS;
        }
        if (isGuess && hasToken(target)) {
            return Reason.TOKEN;
        }
        // Many frameworks put an ETag on every API response. Such a copy saves no request, so it is
        // not worth hiding the client's address and headers from the API.
        boolean isLiveData =
                MediaTypes.isJson(storable.head().fields())
                        && !Storability.isEverFresh(storable.freshness());
        return isLiveData ? Reason.NOT_REUSABLE : null;
    }

    /**
     * Returns why a cacheable response is not stored from this sender's request, or null if it is.
     */
    private static @Nullable Reason whyNotFrom(
            Sender sender, Fields request, Fields response, SharingTerms terms) {
        if (sender != Sender.SIGNED_IN) {
            return terms.allowStoringFrom(sender) ? null : Reason.FIRST_VISIT;
        }
        // Removing Set-Cookie, as a route may do, does not make a signed-in visitor's response
        // safe.
        if (!terms.allowStoringFrom(sender) || response.contains("Set-Cookie")) {
            return Reason.SIGNED_IN;
        }
        // RFC 9111 §3.5
        CacheControl.Response directives = CacheControl.ofResponse(response);
        boolean isShareable =
                directives.isPublic()
                        || directives.mustRevalidate()
                        || directives.sharedMaxAge() != CacheControl.ABSENT;
        return request.contains("Authorization") && !isShareable ? Reason.AUTHORIZATION : null;
    }

    /**
     * Returns whether a path and query may contain a token. The name of a static file does not
     * count, because it often contains a version or a hash of the content.
     */
    public static boolean hasToken(String target) {
        int query = Tokens.indexOf(target, '?', 0, target.length());
        return UrlText.mayContainToken(
                StaticFiles.hasExtension(target)
                        ? target.substring(0, target.lastIndexOf('/', query) + 1)
                                + target.substring(query)
                        : target);
    }
}
