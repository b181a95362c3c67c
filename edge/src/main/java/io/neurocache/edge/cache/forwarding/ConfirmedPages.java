package io.neurocache.edge.cache.forwarding;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.Expiry;
import io.neurocache.edge.cache.request.StoredResponses;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;

/**
 * Tells the warmer about a page that a visitor has confirmed, but that is not stored yet. The next
 * visit to a quiet page often comes after an edit, when that confirmation is of no more use.
 */
final class ConfirmedPages {
    private ConfirmedPages() {}

    /** Reports a response that only the node's own request may store as if it had just expired. */
    static void announce(
            Exchange exchange, CacheRequest request, ResponseHead response, SteadyClock clock) {
        Route route = request.route();
        if (route == null
                || route.get(RouteKey.PREFETCH) != Prefetch.WARM
                || response.status() != 200
                || !MediaTypes.isHtml(response.fields())) {
            return;
        }
        long now = clock.millis();
        var times = new ResponseTimes(now, now, clock.wallMillis());
        if (Storability.decide(request.head(), response, times, request.storePolicy())
                instanceof Storability.Store page) {
            Fields sent = request.head().fields();
            VaryKey vary = VaryKey.of(CompressionRules.selecting(page.head().fields(), sent), sent);
            exchange.selected(
                    0,
                    Expiry.freshMillis(page.freshness(), now),
                    () -> StoredResponses.variant(vary));
        }
    }
}
