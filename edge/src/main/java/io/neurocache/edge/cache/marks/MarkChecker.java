package io.neurocache.edge.cache.marks;

import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.model.config.ApplicationMarks;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.function.Function;

/** Wraps each call that may get a page with marks in a {@link MarkCheckingCall}. */
public final class MarkChecker implements CallWrapper {
    private final PageMarks seen = new PageMarks();

    @Override
    public OriginCall start(
            OriginGroup group,
            RequestHead request,
            long bodyLength,
            Caller caller,
            OriginListener listener,
            Function<OriginListener, OriginCall> send) {
        ApplicationMarks marks = caller.marks();
        if (marks == null || !appliesTo(request, bodyLength, caller.purpose())) {
            return send.apply(listener);
        }
        String site = group.site().name();
        boolean isForVisitor = caller.purpose() == Purpose.VISITOR;
        boolean needsMarks = !isForVisitor && !mayLackMarks(site, request, caller);
        var call = new MarkCheckingCall(marks, seen, site, isForVisitor, needsMarks, listener);
        call.forwardTo(send.apply(call));
        return call;
    }

    /**
     * Returns whether the node's own request may store a page without marks. Prefetches and
     * background refreshes never may, because they would spread a firewall's page over the whole
     * site. An application that has been recognized by its marks is known to have them.
     */
    private boolean mayLackMarks(String site, RequestHead request, Caller caller) {
        return caller.purpose() == Purpose.REPLACEMENT
                && !caller.isRecognized()
                && !StaticFiles.hasExtension(request.target())
                && seen.areAbsent(site);
    }

    /** Returns whether a request may get a page, and is a visitor's or may be stored. */
    private static boolean appliesTo(RequestHead request, long bodyLength, Purpose purpose) {
        boolean matters =
                switch (purpose) {
                    case VISITOR, REPLACEMENT, REVALIDATION, AUTO_REVALIDATION -> true;
                    default -> purpose.isPrefetch();
                };
        return matters
                && request.method().equals("GET")
                && bodyLength == 0
                && !request.fields().contains("Upgrade");
    }
}
