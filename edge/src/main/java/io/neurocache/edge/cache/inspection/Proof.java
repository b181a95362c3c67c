package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.cache.inspection.Render.Exact;
import io.neurocache.edge.cache.inspection.RenderHistory.Reference;
import io.neurocache.edge.cache.inspection.RenderHistory.Sample;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.StaleCopy;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Witness;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import org.jspecify.annotations.Nullable;

/**
 * Compares the answer to one of the node's own requests with what visitors have got and with the
 * stored copy. It records the result in the history.
 */
final class Proof {
    private final RenderHistory history;
    private final Label ofPeer;
    private final CallWrapper.Request request;
    private final Route route;

    /** The first of two renders of a page that has changed, or null. */
    private @Nullable Exact firstRender;

    /**
     * Creates the proof for one request.
     *
     * @param ofPeer the label that a peer has given the answer, or {@link Label#NONE}
     */
    Proof(RenderHistory history, CallWrapper.Request request, Route route, Label ofPeer) {
        this.ofPeer = ofPeer;
        this.history = history;
        this.request = request;
        this.route = route;
    }

    /**
     * Judges a page or an image that needs proof.
     *
     * @param key identifies the response's variant
     * @param ifProven the label to which the proof is added
     * @return the label, or null if a second render has to decide
     */
    @Nullable Label judge(String key, Sample sample, Exact answer, Label ifProven) {
        if (history.isRefuted(key, answer)) {
            return history.reject(key, sample);
        }
        Witness witness = witnessOf(key, answer);
        if (witness == Witness.NOBODY) {
            if (firstRender == null && sample.text() != null && mayBeEdited(key, answer)) {
                firstRender = answer;
                return null;
            }
            return history.reject(key, sample);
        }
        if (answer.sharesCookieWith(history.lastRender(key))
                || answer.sharesCookieWith(firstRender)) {
            return history.reject(key, new Sample(answer, null, Label.of(Reason.SET_COOKIE)));
        }
        history.accept(key, witness, answer);
        if (witness == Witness.READER && sample.text() != null && isWarm()) {
            history.setWarmCopy(key, answer);
        }
        return ifProven.withProof(answer.proof()).confirmedBy(witness);
    }

    private Witness witnessOf(String key, Exact answer) {
        Reference last = history.reference(key);
        Witness seen =
                last != null && answer.matches(last.render()) ? last.witness() : Witness.NOBODY;
        Label ofCopy = labelOfCopy();
        if (answer.matches(Exact.of(ofCopy)) || answer.matches(firstRender)) {
            return seen.orCloser(ofCopy.witness());
        }
        return ofPeer.isForeign() ? seen.orCloser(ofPeer.witness()) : seen;
    }

    /** A site that is kept warm cannot wait for a browser to open each page that has changed. */
    private boolean mayBeEdited(String key, Exact page) {
        Exact copy = Exact.of(labelOfCopy());
        Exact stored = copy == null ? history.warmCopy(key) : copy;
        return isWarm()
                && stored != null
                && stored.title() == page.title()
                && !request.isFromPeer().getAsBoolean();
    }

    private boolean isWarm() {
        return route.get(RouteKey.PREFETCH) == Prefetch.WARM;
    }

    private Label labelOfCopy() {
        StaleCopy copy = request.copy();
        return copy == null ? Label.NONE : Label.in(copy.stored().fields());
    }
}
