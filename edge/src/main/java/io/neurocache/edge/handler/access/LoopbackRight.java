package io.neurocache.edge.handler.access;

import io.neurocache.edge.handler.access.AccessTokens.Scope;

/**
 * Lists everything that a loopback client may do without a token, if the node listens only on
 * loopback. Such a client may be any user of the host, or a visitor behind a proxy that does not
 * reveal itself. So no right here may expose a secret, or change the configuration or the content
 * of a site. All other clients need a token with the scope of the right.
 */
public enum LoopbackRight {
    /** Reading the current metrics, and the details of the node's health. */
    METRICS(Scope.READ),

    /** Removing objects and pages from the cache, and asking whether a purge is confirmed. */
    PURGE(Scope.PURGE),

    /** Storing an object under {@code /cache/}, where no key names the page of a site. */
    UPLOAD(Scope.ADMIN);

    final Scope scope;

    LoopbackRight(Scope scope) {
        this.scope = scope;
    }
}
