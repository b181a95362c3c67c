package io.neurocache.edge.cache.request;

import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.Excerpt;
import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.cache.fill.KeyHints.Hint;
import io.neurocache.edge.cache.fill.Outlook;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.store.StoredHead;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the request that goes upstream after a miss.
 *
 * <p>As long as a URL has not given any visitor a cacheable response, the origin gets the visitor's
 * request with all of its cookies. Afterward, the node <i>replaces</i> a request whose response the
 * {@link SharingRules} would not store:
 *
 * <ul>
 *   <li>If it is enough to remove what the cache key ignores, the <i>filtered</i> request is sent.
 *       It keeps the visitor's address and other headers.
 *   <li>Otherwise, the node sends its {@linkplain OwnRequest own request}.
 * </ul>
 *
 * <p>If the answer to a replacement cannot be stored, the visitor's request follows.
 *
 * <p>A wrong expectation costs only a hit, because the rules judge the response that really
 * arrives. This class is thread-safe.
 */
public final class FetchPlanner {
    /**
     * How often the node itself validates a copy that is never fresh, which keeps the copy usable
     * for an outage.
     */
    private static final long RENEWAL_MILLIS = Duration.ofHours(1).toMillis();

    private final SteadyClock clock;
    private final KeyHints hints;
    private final ActiveFills fills;

    /** Creates a planner that bases its expectations on the given hints and running fills. */
    public FetchPlanner(SteadyClock clock, KeyHints hints, ActiveFills fills) {
        this.clock = clock;
        this.fills = fills;
        this.hints = hints;
    }

    /**
     * Returns the request to send in place of the visitor's, or null if the visitor's request
     * should be sent. The result is either the node's own request or {@code request} itself.
     *
     * @param request the filtered request, with which the cache was searched
     * @param isFiltered whether filtering has removed anything from the visitor's request
     * @param stale the expired copy that the visitor could get, or null if there is none
     */
    public @Nullable CacheRequest replacement(
            CacheRequest request, boolean isFiltered, @Nullable StoredHead stale) {
        if (request.route() == null || request.own() != null) {
            return null;
        }
        Outlook outlook = outlook(request, stale);
        if (request.hasFileOrigin()) {
            return request.asOwn(
                    (outlook == null ? Outlook.NEW_BUCKET_OBJECT : outlook)
                            .request(Purpose.REPLACEMENT));
        }
        if (outlook == null
                || !isExpectedToSuit(outlook, request)
                || onlyNeedsConfirming(request, stale)) {
            return null;
        }
        if (outlook.terms().allowStoringFrom(request.sender())) {
            return isFiltered && mayFilter(request, outlook) ? request : null;
        }
        CacheRequest own = request.asOwn(outlook.request(Purpose.REPLACEMENT));
        // If the response varies by the visitor's credentials, no anonymous request can stand in.
        return own.isSignedIn() || hints.isRefused(own.key(), own.head().fields()) ? null : own;
    }

    /**
     * Returns whether a copy has to be validated on every visit, and has probably not changed. The
     * visitor's request does that equally well, and does not use up the node's rate limit.
     */
    private boolean onlyNeedsConfirming(CacheRequest request, @Nullable StoredHead stale) {
        return stale != null
                && stale.freshness().isNeverFresh()
                && stale.freshness().currentAgeMillis(clock.millis()) < RENEWAL_MILLIS
                && !hints.has(request.key(), Hint.CHANGED);
    }

    private static boolean isExpectedToSuit(Outlook outlook, CacheRequest request) {
        return outlook.terms().allowServingTo(request.sender())
                && outlook.fits(request.head().fields())
                && !Storability.asksForEvents(request.head());
    }

    /** Returns whether the answer to a filtered request would probably be stored. */
    private boolean mayFilter(CacheRequest request, Outlook outlook) {
        Fields fields = request.head().fields();
        return !hints.isFilteringRefused(request.key())
                && !CacheControl.ofRequest(fields).noStore()
                && UpstreamFields.unlistedSelector(fields, outlook.varied()) == null;
    }

    /**
     * Returns the request with which to revalidate a copy in the background, after the given
     * request has been served from it. This is the node's own request unless that cannot succeed.
     */
    public CacheRequest revalidation(CacheRequest request, StoredHead copy) {
        CacheRequest own = request.asOwn(Purpose.REVALIDATION, copy);
        // With "sharing: as-stated", a copy may vary by credentials, which the node never sends in
        // its own name.
        boolean needsVisitor =
                own.isSignedIn()
                        || (copy.terms().allowStoringFrom(request.sender())
                                && hints.wasRefused(own.key(), own.head().fields()));
        return needsVisitor ? request : own;
    }

    /**
     * Returns what to expect, judging by the stale copy unless a later response calls for the
     * node's own request.
     */
    private @Nullable Outlook outlook(CacheRequest request, @Nullable StoredHead stale) {
        Outlook hinted = hints.outlook(request.key());
        if (stale == null) {
            return hinted == null ? outlookOfRunningGuess(request) : hinted;
        }
        boolean isDoubted = hinted != null && hinted.terms().storedFrom() == Sender.NODE;
        Outlook ofCopy = Outlook.of(stale.terms(), request.head(), stale.fields());
        return isDoubted ? ofCopy.inDoubt() : ofCopy;
    }

    /** Lets a visitor wait for a URL that is being read ahead, instead of requesting it again. */
    private @Nullable Outlook outlookOfRunningGuess(CacheRequest request) {
        Outlook outlook = hints.sequenceOutlook(request.key(), request.route());
        return outlook != null && fills.isRunning(request.key(), request.routeIdentity())
                ? outlook
                : null;
    }

    /**
     * Returns whether a request that is not replaced should be forwarded unchanged, with its range,
     * its preconditions and all of its cookies.
     *
     * @param hasCopy whether there is an expired copy, which only a fill can serve during an outage
     */
    public boolean forwards(CacheRequest request, boolean hasCopy) {
        Sender sender = request.sender();
        if (!request.storePolicy().mayStoreFrom(sender)) {
            return true;
        }
        if (request.peer() != null) {
            return false;
        }
        Fields fields = request.head().fields();
        if (Signatures.isSigned(request.head())) {
            return true;
        }
        if (hasCopy) {
            return false;
        }
        if (hints.has(request.key(), Hint.PRIVATE)) {
            return true;
        }
        Outlook outlook = hints.outlook(request.key());
        if (outlook != null) {
            return !outlook.terms().allowStoringFrom(sender);
        }
        // A link with a token may work only once, so a fill must be sure to answer the request.
        return (!Excerpt.isAlwaysPossible(fields) && SharingRules.hasToken(request.target()))
                || (fields.contains("Authorization") && UpstreamFields.hasUnsharedField(fields));
    }
}
