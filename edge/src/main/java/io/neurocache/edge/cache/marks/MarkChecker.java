package io.neurocache.edge.cache.marks;

import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.model.config.ApplicationMarks;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.SteadyClock;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/** Wraps each call that may get a page with marks in a {@link MarkCheckingCall}. */
public final class MarkChecker implements CallWrapper {
    private final PageMarks seen;

    /**
     * Creates a checker. This constructor blocks on disk I/O.
     *
     * @param file the file that lists the sites with marks, which does not have to exist
     * @param writer writes that file, and must run one task at a time
     */
    public MarkChecker(SteadyClock clock, Path file, Executor writer) {
        this.seen = new PageMarks(clock, file, writer);
    }

    @Override
    public OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<Request, OriginListener, OriginCall> send) {
        Caller caller = request.caller();
        Route route = caller.route();
        ApplicationMarks marks = route != null && route.isCached() ? route.marks() : null;
        if (marks == null || !request.isPlainGet() || !appliesTo(caller.purpose())) {
            return send.apply(request, listener);
        }
        String site = request.group().site().name();
        boolean isForVisitor = caller.purpose() == Purpose.VISITOR;
        boolean needsMarks = !isForVisitor && !mayLackMarks(site, request.head(), caller);
        var call = new MarkCheckingCall(marks, seen, site, isForVisitor, needsMarks, listener);
        call.forwardTo(send.apply(request, call));
        return call;
    }

    /**
     * Returns whether the node's own request may store a page without marks. Prefetches and
     * background refreshes never may, because they would spread a firewall's page over the whole
     * site. An application that has been recognized by its marks is known to have them.
     */
    private boolean mayLackMarks(String site, RequestHead request, Caller caller) {
        return caller.purpose() == Purpose.REPLACEMENT
                && !Objects.requireNonNull(caller.route()).isRecognizedByMarks()
                && !StaticFiles.hasExtension(request.target())
                && seen.areAbsent(site);
    }

    /** Returns whether a request is a visitor's, or its response may be stored. */
    private static boolean appliesTo(Purpose purpose) {
        return switch (purpose) {
            case VISITOR, REPLACEMENT, REVALIDATION, AUTO_REVALIDATION -> true;
            default -> purpose.isPrefetch();
        };
    }
}
