/**
 * Decides what happens to a request before the cache sees it. {@link
 * io.neurocache.edge.handler.SiteHandler} checks the host, {@link
 * io.neurocache.edge.handler.EdgeHandler} chooses between the cache and the node's own endpoints,
 * and {@link io.neurocache.edge.handler.RouteGate} enforces the rules of the request's route.
 *
 * <p>The handlers are thread-safe. Each exchange is handled on its own event loop.
 */
package io.neurocache.edge.handler;
