/**
 * Sends stored responses and the cache's own errors. {@link Responder} evaluates preconditions and
 * ranges and sends the headers, and {@link BodySender} streams the body.
 *
 * <p>Each response is sent on its exchange's event loop.
 */
package io.neurocache.edge.cache.response;
