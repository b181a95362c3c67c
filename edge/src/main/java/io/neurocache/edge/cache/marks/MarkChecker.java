package io.neurocache.edge.cache.marks;

import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.ApplicationMarks;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.environment.SteadyClock;
import java.util.function.Function;

/** Wraps each call that may get a page with marks in a {@link MarkCheckingCall}. */
public final class MarkChecker implements CallWrapper {
    private final PageMarks seen;

    /** Creates a checker that has seen no pages yet. */
    public MarkChecker(SteadyClock clock) {
        this.seen = new PageMarks(clock);
    }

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
        var call = new MarkCheckingCall(marks, seen, group, request, caller.purpose(), listener);
        call.forwardTo(send.apply(call));
        return call;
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
