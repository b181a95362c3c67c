package io.neurocache.edge.handler.access;

import io.neurocache.edge.handler.access.AccessTokens.Scope;

/**
 * The operations that any client may perform without a credential when the node listens only on
 * loopback. In all other cases, a client needs a credential with the corresponding scope.
 *
 * <p>A loopback client could be any user on the host, or even a remote client behind a proxy that
 * adds no headers. For that reason, these rights must never expose a secret or allow changes to the
 * configuration or to a site's content. Writing an upload is not one of them, and depends on the
 * {@link SocketOwner}.
 */
public enum LoopbackRight {
    /** Allows reading the current metrics and the node's detailed health status. */
    METRICS(Scope.READ),

    /**
     * Allows purging objects and pages from the cache, and checking whether a purge is confirmed.
     */
    PURGE(Scope.PURGE);

    final Scope scope;

    LoopbackRight(Scope scope) {
        this.scope = scope;
    }
}
