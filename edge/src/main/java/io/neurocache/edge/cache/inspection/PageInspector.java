package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.PageProblems;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * Reads pages and images on their way from the origin, and gives each one the {@link Label} by
 * which the caching rules decide whether to store it.
 *
 * <p>Nobody looks at the answer to the node's own request before it is served for minutes or hours.
 * That answer is therefore held back until it has been read, and is stored only if it is complete
 * and matches what a visitor got. Visitors' responses are read to know what they got. They are not
 * held back, except for the start of a possible guest page. {@link Inspection} has the rules.
 *
 * <p>The inspector also reports to {@link PageProblems} what an operator should know.
 */
public final class PageInspector implements CallWrapper {
    // These limit the bodies that are being read, with one permit per byte. Visitors have their own
    // limit, because they decide how quickly their responses arrive.
    private final Semaphore memoryForNode = new Semaphore(12 << 20);
    private final Semaphore memoryForVisitors = new Semaphore(8 << 20);

    final SteadyClock clock;
    final RenderHistory history;
    final PageMarks marks;
    final PageProblems problems;

    /**
     * Creates an inspector. This constructor blocks on disk I/O.
     *
     * @param hash returns a hash of a cache key that clients cannot predict
     * @param marksFile the file that lists the sites with marks, which does not have to exist
     * @param writer writes that file, and must run one task at a time
     */
    public PageInspector(
            SteadyClock clock,
            PageProblems problems,
            ToLongFunction<String> hash,
            Path marksFile,
            Executor writer) {
        this.clock = clock;
        this.history = new RenderHistory(clock, hash);
        this.marks = new PageMarks(clock, marksFile, writer);
        this.problems = problems;
    }

    @Override
    public OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<RequestHead, OriginListener, OriginCall> send) {
        Route route = request.caller().route();
        RequestHead head = request.head();
        if (route == null
                || route.hasFileOrigin()
                || !CacheKey.isPage(request.key())
                || Slice.isKey(request.key())) {
            return send.apply(head, listener);
        }
        if (!request.isPlainRead() || !route.isCached()) {
            return send.apply(head, listener);
        }
        var inspection = new Inspection(this, request, route);
        boolean isForVisitor = request.caller().purpose() == Purpose.VISITOR;
        Semaphore memory = isForVisitor ? memoryForVisitors : memoryForNode;
        RequestHead sent = inspection.mustRead() ? readable(inspection.comparable()) : head;
        var call = new ReadingCall(request.loop(), inspection, memory, listener, sent, send);
        call.start();
        return call;
    }

    /** Forgets why pages are not stored. Call this when the configuration changes. */
    public void routesReplaced() {
        history.dropVerdicts();
        problems.clear();
    }

    /** Returns whether a request has no session, on a route with {@code sharing: guest-pages}. */
    static boolean isGuest(RequestHead request, Route route) {
        return route.storePolicy().sharing() == StorePolicy.Sharing.GUEST_PAGES
                && !hasSession(request, route);
    }

    /** Returns whether a request has a cookie that counts. */
    static boolean hasSession(RequestHead request, Route route) {
        Fields counted = route.filterCookies(request.fields());
        return route.storePolicy().keyFields().removeFrom(counted).contains("Cookie");
    }

    /** Keeps the origin from sending a page in a coding that the node cannot decode. */
    private static RequestHead readable(RequestHead request) {
        boolean mayChange =
                AcceptEncoding.weight(request.fields(), AcceptEncoding.GZIP) > 0
                        && !StaticFiles.hasExtension(request.target())
                        && !Signatures.isSigned(request);
        return mayChange ? request.with(AcceptEncoding.NAME, AcceptEncoding.GZIP) : request;
    }
}
