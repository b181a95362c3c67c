package io.neurocache.edge.rules;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Determines what an unsafe request invalidates (RFC 9111 §4.4).
 *
 * <p>Only targets with the request's own origin are returned, so that one site cannot invalidate
 * responses of another.
 */
public final class Invalidation {

    private Invalidation() {}

    /**
     * Returns the targets (path and query, under the request's scheme and authority) whose stored
     * responses must not be used any more: that of the request, then those in Location and
     * Content-Location. Empty for safe methods and error responses. Unknown methods count as
     * unsafe.
     */
    public static List<String> targets(RequestHead request, ResponseHead response) {
        boolean succeeded = response.status() >= 200 && response.status() < 400;
        if (request.isSafe() || !succeeded) {
            return List.of();
        }
        List<String> targets = new ArrayList<>(3);
        targets.add(request.target());
        addTarget(targets, request, response.fields().first("Location"));
        addTarget(targets, request, response.fields().first("Content-Location"));
        return targets;
    }

    private static void addTarget(
            List<String> targets, RequestHead request, @Nullable String reference) {
        String target =
                reference == null ? null : UriReference.sameOriginTarget(request, reference);
        if (target != null && !targets.contains(target)) {
            targets.add(target);
        }
    }
}
