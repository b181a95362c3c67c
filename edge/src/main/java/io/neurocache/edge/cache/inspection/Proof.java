package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.cache.inspection.Render.Exact;
import io.neurocache.edge.cache.inspection.Render.Outline;
import io.neurocache.edge.cache.inspection.RenderHistory.Sample;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.StaleCopy;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.exchange.Purpose;
import org.jspecify.annotations.Nullable;

/**
 * Compares the answer to one of the node's own requests with what visitors have got and with the
 * stored copy. Each method returns the answer's label, and records the result in the history.
 */
final class Proof {
    private final RenderHistory history;
    private final CallWrapper.Request request;
    private final Route route;

    /** The first of two renders of a page that has changed, or null. */
    private @Nullable Exact firstRender;

    Proof(RenderHistory history, CallWrapper.Request request, Route route) {
        this.history = history;
        this.request = request;
        this.route = route;
    }

    /** Returns the key under which the responses to other sites' pages and to apps are kept. */
    static String foreign(String key) {
        return key + " foreign";
    }

    /**
     * Judges a page that needs proof.
     *
     * @param key identifies the page's variant
     * @param ifProven the label to which the proof is added
     * @return the label, or null if a second render has to decide
     */
    @Nullable Label ofPage(String key, Sample sample, Exact page, Label ifProven) {
        Render reference = history.reference(key);
        Exact copy = Exact.of(labelOfCopy());
        if (history.isRefuted(key, page)) {
            return history.reject(key, sample);
        }
        if (!page.matches(reference) && !page.matches(copy) && !page.matches(firstRender)) {
            if (firstRender == null
                    && mayBeEdited(page, copy == null ? history.reference(stored(key)) : copy)) {
                firstRender = page;
                return null;
            }
            return history.reject(key, sample);
        }
        if (page.sharesCookieWith(reference) || page.sharesCookieWith(firstRender)) {
            return history.reject(key, new Sample(page, null, Label.of(Reason.SET_COOKIE)));
        }
        history.accept(key, key, page);
        if (isWarm()) {
            history.accept(key, stored(key), page);
        }
        return ifProven.withProof(page.proof());
    }

    /** A site that is kept warm cannot wait for a browser to open each page that has changed. */
    private boolean mayBeEdited(Exact page, @Nullable Render stored) {
        return stored instanceof Exact copy
                && copy.title() == page.title()
                && isWarm()
                && !request.isFromPeer().getAsBoolean();
    }

    private boolean isWarm() {
        return route.get(RouteKey.PREFETCH) == Prefetch.WARM;
    }

    /** Returns the key under which a warm page's last copy is remembered beyond a purge. */
    private static String stored(String key) {
        return key + " stored";
    }

    /** Judges an image that needs proof, whose variant the key identifies. */
    Label ofImage(String key, Sample sample, Exact image) {
        Label ofCopy = labelOfCopy();
        boolean isLikeCopy = image.matches(Exact.of(ofCopy));
        if (history.isRefuted(key, image)) {
            return history.reject(key, sample);
        }
        if (image.matches(history.reference(key))
                || (isLikeCopy && !ofCopy.is(Label.FOREIGN_IMAGE))) {
            history.accept(key, key, image);
            return Label.READ.withProof(image.proof());
        }
        if (isLikeCopy || image.matches(history.reference(foreign(key)))) {
            history.accept(key, foreign(key), image);
            return Label.FOREIGN_IMAGE.withProof(image.proof());
        }
        return history.reject(key, sample);
    }

    private Label labelOfCopy() {
        StaleCopy copy = request.copy();
        return copy == null ? Label.NONE : Label.in(copy.stored().fields());
    }

    /**
     * Judges a response that needs no proof, but must not be a firewall's page or a placeholder.
     *
     * @param key identifies the response's variant
     */
    Label ofOutline(String key, Sample sample, Outline outline) {
        Render own = history.reference(key);
        Render reference = own == null ? history.reference(foreign(key)) : own;
        if (outline.matches(reference) || resemblesCopy(outline, reference)) {
            history.accept(key, key, outline);
            return Label.NONE;
        }
        return history.reject(key, sample);
    }

    private boolean resemblesCopy(Outline outline, @Nullable Render reference) {
        Outline stored = outlineOfCopy(outline);
        if (stored != null) {
            return outline.matches(stored);
        }
        // An operator's prefetch and a read-ahead are for URLs that nobody has visited.
        Purpose purpose = request.caller().purpose();
        boolean isUnvisited = purpose == Purpose.PREFETCH || purpose == Purpose.READ_AHEAD;
        return reference == null && (isUnvisited || outline.start() == Outline.ANY);
    }

    /**
     * Returns as much of the stored copy's outline as the comparison needs. Returns null if there
     * is no copy, or if it is a page that cannot be read at once.
     */
    private @Nullable Outline outlineOfCopy(Outline answer) {
        StaleCopy copy = request.copy();
        if (copy == null || copy.stored().status() != 200) {
            return null;
        }
        Fields fields = copy.stored().fields();
        if (answer.start() == Outline.ANY) {
            return BodyReader.unread(fields, copy.contentLength());
        }
        byte[] start = copy.startIfLoaded(BodyReader.bytesForOutline(fields));
        if (start != null) {
            return new BodyReader(route, fields, Body.kept(start)).outline(copy.contentLength());
        }
        return MediaTypes.isHtml(fields) ? null : BodyReader.unread(fields, copy.contentLength());
    }
}
