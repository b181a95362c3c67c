package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.cache.inspection.Render.Outline;
import io.neurocache.edge.cache.inspection.RenderHistory.Sample;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.StaleCopy;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.Witness;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Purpose;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a firewall's page or a placeholder from taking the place of a response that needs no {@link
 * Proof}. The node's answer must have the outline of a visitor's response or of the stored copy.
 */
record OutlineCheck(RenderHistory history, CallWrapper.Request request, Route route) {
    /**
     * Returns the label of the node's answer, and records the result in the history.
     *
     * @param key identifies the response's variant
     */
    Label judge(String key, Sample sample, Outline outline) {
        Render reference = history.lastRender(key);
        if (outline.matches(reference) || resemblesCopy(outline, reference)) {
            history.accept(key, Witness.READER, outline);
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
