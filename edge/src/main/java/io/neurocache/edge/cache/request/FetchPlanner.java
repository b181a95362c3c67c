package io.neurocache.edge.cache.request;

import io.neurocache.edge.cache.fill.Excerpt;
import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.cache.fill.KeyHints.Hint;
import io.neurocache.edge.cache.fill.Outlook;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.store.StoredHead;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the request that goes upstream after a miss. There are three possibilities:
 *
 * <ul>
 *   <li>The node's {@linkplain OwnRequest own request} replaces the visitor's, if the visitor may
 *       get the expected response from the cache but the {@link SharingRules} would not store it
 *       from the visitor's request.
 *   <li>The visitor's request fills the cache, if its response may turn out to be storable.
 *   <li>Otherwise, the visitor's request is forwarded unchanged.
 * </ul>
 *
 * <p>A wrong expectation costs only a hit, because the rules judge the response that really
 * arrives. This class is thread-safe.
 */
public final class FetchPlanner {
    /**
     * Matches the URLs that the node requests without having seen a response. They have no script
     * in the path and none of the punctuation that injection attacks need, for which a firewall
     * might ban the node.
     */
    private static final Pattern PLAIN_URL =
            Pattern.compile(
                    "(?i)(?!.*(?:\\.php|\\.\\.|/\\.|%(?![89a-f])))[\\w/.@~%-]++(?:\\?[\\w.=&-]*+)?");

    private final KeyHints hints;

    /** Creates a planner that bases its expectations on the given hints. */
    public FetchPlanner(KeyHints hints) {
        this.hints = hints;
    }

    /**
     * Returns the node's own request if it should replace the given request, or else null.
     *
     * @param stale the expired copy that the visitor could get, or null if there is none
     */
    public @Nullable CacheRequest replacement(CacheRequest request, @Nullable StoredHead stale) {
        if (request.route() == null || request.own() != null) {
            return null;
        }
        Sender sender = request.sender();
        Outlook outlook = outlook(request, stale);
        if (request.isForBucket()) {
            return request.asOwn(
                    (outlook == null ? Outlook.NEW_FILE : outlook).request(Purpose.REPLACEMENT));
        }
        if (outlook == null && sender == Sender.ANONYMOUS && looksLikeFile(request)) {
            outlook = Outlook.NEW_FILE;
        }
        if (outlook == null || !needsOwnRequest(request, sender, outlook)) {
            return null;
        }
        CacheRequest own = request.asOwn(outlook.request(Purpose.REPLACEMENT));
        // If the response varies by the visitor's credentials, no anonymous request can stand in.
        return own.isSignedIn() || hints.isRefused(own.key(), own.head().fields()) ? null : own;
    }

    private boolean looksLikeFile(CacheRequest request) {
        String target = request.target();
        return StaticFiles.hasExtension(target)
                && PLAIN_URL.matcher(target).matches()
                && !SharingRules.hasToken(target)
                && !hints.isGenerated(request.key());
    }

    private static boolean needsOwnRequest(CacheRequest request, Sender sender, Outlook outlook) {
        return outlook.terms().allowServingTo(sender)
                && !outlook.terms().allowStoringFrom(sender)
                && outlook.fits(request.head().fields())
                && !Storability.asksForEvents(request.head());
    }

    /**
     * Returns what to expect, judging by the stale copy unless a later response calls for the
     * node's own request.
     */
    private @Nullable Outlook outlook(CacheRequest request, @Nullable StoredHead stale) {
        Outlook hinted = hints.outlook(request.key());
        if (stale == null) {
            return hinted == null ? hints.sequenceOutlook(request.key(), request.route()) : hinted;
        }
        boolean isDoubted = hinted != null && hinted.terms().storedFrom() == Sender.NODE;
        Outlook ofCopy = Outlook.of(stale.terms(), request.head(), stale.fields());
        return isDoubted ? ofCopy.inDoubt() : ofCopy;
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
