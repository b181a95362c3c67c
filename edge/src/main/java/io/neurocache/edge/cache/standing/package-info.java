/**
 * Tells people from scrapers for the queue of {@code max-requests}. {@link
 * io.neurocache.edge.cache.standing.Standings} gives each request its standing, and {@link
 * io.neurocache.edge.cache.standing.CrowdControl} handles the requests that a crowded queue sends
 * back. The queue itself belongs to the origin client.
 *
 * <p>The classes are thread-safe, but a method that takes an exchange must be called on that
 * exchange's event loop.
 */
package io.neurocache.edge.cache.standing;
