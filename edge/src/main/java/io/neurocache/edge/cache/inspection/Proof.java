package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.cache.inspection.Render.Exact;
import io.neurocache.edge.cache.inspection.RenderHistory.Sample;
import io.neurocache.edge.cache.inspection.RenderHistory.Witness;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.StaleCopy;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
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

    /**
     * Judges a page that needs proof.
     *
     * @param key identifies the page's variant
     * @param ifProven the label to which the proof is added
     * @return the label, or null if a second render has to decide
     */
    @Nullable Label ofPage(String key, Sample sample, Exact page, Label ifProven) {
        Render reference = history.reference(key, Witness.READER);
        Exact copy = Exact.of(labelOfCopy());
        if (history.isRefuted(key, page)) {
            return history.reject(key, sample);
        }
        if (!page.matches(reference) && !page.matches(copy) && !page.matches(firstRender)) {
            if (firstRender == null
                    && mayBeEdited(
                            page,
                            copy == null ? history.reference(key, Witness.WARM_COPY) : copy)) {
                firstRender = page;
                return null;
            }
            return history.reject(key, sample);
        }
        if (page.sharesCookieWith(reference) || page.sharesCookieWith(firstRender)) {
            return history.reject(key, new Sample(page, null, Label.of(Reason.SET_COOKIE)));
        }
        history.accept(key, Witness.READER, page);
        if (isWarm()) {
            history.accept(key, Witness.WARM_COPY, page);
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

    /** Judges an image that needs proof, whose variant the key identifies. */
    Label ofImage(String key, Sample sample, Exact image) {
        Label ofCopy = labelOfCopy();
        boolean isLikeCopy = image.matches(Exact.of(ofCopy));
        if (history.isRefuted(key, image)) {
            return history.reject(key, sample);
        }
        if (image.matches(history.reference(key, Witness.READER))
                || (isLikeCopy && !ofCopy.is(Label.FOREIGN_IMAGE))) {
            history.accept(key, Witness.READER, image);
            return Label.READ.withProof(image.proof());
        }
        if (isLikeCopy || image.matches(history.reference(key, Witness.FOREIGN))) {
            history.accept(key, Witness.FOREIGN, image);
            return Label.FOREIGN_IMAGE.withProof(image.proof());
        }
        return history.reject(key, sample);
    }

    private Label labelOfCopy() {
        StaleCopy copy = request.copy();
        return copy == null ? Label.NONE : Label.in(copy.stored().fields());
    }
}
