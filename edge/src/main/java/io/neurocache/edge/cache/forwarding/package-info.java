/**
 * Passes requests to the origin and responses back without storing them. Start with {@link
 * Forwarder}.
 *
 * <p>Each request is handled on its exchange's event loop.
 */
package io.neurocache.edge.cache.forwarding;
