/**
 * The node's HTTP server, which serves HTTP/1.1, HTTP/2 and HTTP/3 on the same port number. Each
 * request is passed to the handler as an {@link io.neurocache.edge.model.exchange.Exchange}.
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
 * <p>Records, enums and stateless classes are thread-safe. Unless documented otherwise, every other
 * class is confined to the event loop of its connection.
 */
package io.neurocache.edge.server;
