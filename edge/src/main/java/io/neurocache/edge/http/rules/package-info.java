/**
 * The rules of HTTP caching as pure functions. A request, a stored response and the time go in, and
 * a decision comes out, without clocks, sockets or threads.
 *
 * <pre>{@code
 * ResponseTimes times = new ResponseTimes(requestSentMillis, headReceivedMillis);
 * switch (Storability.decide(request, response, times, StorePolicy.DEFAULT)) {
 *     case Storability.Store store -> keep(store.head(), store.freshness());
 *     case Storability.DoNotStore not -> forwardOnly(not.reason().detail());
 * }
 * CacheControl.Request directives = CacheControl.ofRequest(next.fields());
 * switch (Reuse.decide(directives, freshness, nowMillis)) {
 *     case FRESH -> serve();
 *     case STALE_WHILE_REVALIDATE -> serveAndRevalidate();
 *     case GATEWAY_TIMEOUT -> respond(504);
 *     default -> send(Conditional.validationRequest(next, storedHead));
 * }
 * }</pre>
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.http.rules;
