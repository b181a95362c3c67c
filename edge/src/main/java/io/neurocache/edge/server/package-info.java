/**
 * The HTTP server of the edge: HTTP/1.1, HTTP/2 and HTTP/3 on one port number. Each request becomes
 * an {@link io.neurocache.edge.model.exchange.Exchange}.
 *
 * <pre>{@code
 * try (IoThreads threads = IoThreads.start(IoThreads.Transport.BEST, 2);
 *         HttpServer server = HttpServer.start(options, threads, handler)) {
 *     server.address();
 *     ...
 *     server.drain(Duration.ofSeconds(10));
 * }
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the event loop of its connection, unless it says otherwise.
 */
package io.neurocache.edge.server;
