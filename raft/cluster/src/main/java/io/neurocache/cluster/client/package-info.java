/**
 * A blocking client of the cluster, for programs that send one request at a time.
 *
 * <p>It uses the JDK's sockets and {@link io.neurocache.raft.wire} but not Netty, so that
 * command-line tools start fast:
 *
 * <pre>{@code
 * var config = new ClientConfig(Endpoint.list("127.0.0.1:7000,127.0.0.1:7001"), Duration.ofSeconds(5));
 * try (RaftClient client = new RaftClient(config)) {
 *     long index = client.put(ByteString.utf8("alpha"), ByteString.utf8("123"));
 *     Optional<Reply.Found> found = client.get(ByteString.utf8("alpha"), Consistency.LINEARIZABLE);
 * }
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.cluster.client;
