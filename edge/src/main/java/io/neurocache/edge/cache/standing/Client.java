package io.neurocache.edge.cache.standing;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Visitor;

/**
 * Identifies a browser without a cookie.
 *
 * @param address the client's IPv4 address or IPv6 network
 * @param agentHash the hash code of its user agent
 */
record Client(Object address, int agentHash) {
    static Client of(Exchange exchange) {
        return of(exchange.visitor(), exchange.request());
    }

    static Client of(Visitor visitor, RequestHead request) {
        return new Client(
                visitor.client(), Standings.field(request.fields(), "User-Agent").hashCode());
    }
}
