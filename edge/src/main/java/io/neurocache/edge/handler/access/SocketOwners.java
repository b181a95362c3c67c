package io.neurocache.edge.handler.access;

import io.netty.channel.socket.SocketChannel;
import io.netty.util.AttributeKey;
import io.neurocache.edge.handler.access.SocketTables.Ends;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.exchange.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up who owns the client's end of a loopback connection, and remembers the result for as long
 * as the connection lasts.
 *
 * <p>Reading the {@link SocketTables} takes milliseconds, so a background thread does it, and one
 * reading serves all the connections that are waiting. HTTP/3 clients are never identified, because
 * a UDP socket does not belong to one connection.
 *
 * <p>One instance is shared by all event loops.
 */
public final class SocketOwners {
    /** The result of a connection's lookup. */
    static final AttributeKey<SocketOwner> OWNER =
            AttributeKey.valueOf(SocketOwners.class, "owner");

    /**
     * The requests that wait for a connection's lookup, in order of arrival. The server's limits on
     * a connection's open and canceled streams bound their number.
     */
    private static final AttributeKey<List<Consumer<SocketOwner>>> WAITING =
            AttributeKey.valueOf(SocketOwners.class, "waiting");

    private static final int MAX_QUEUED_LOOKUPS = 4096;
    private static final Logger LOG = LoggerFactory.getLogger(SocketOwners.class);

    private final SocketTables tables;
    private final Executor background;
    private final BlockingQueue<Lookup> queued;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** A connection that waits for its lookup, and the request that asked for it first. */
    private record Lookup(Exchange exchange, SocketChannel socket, Ends ends) {}

    /** Creates an instance whose thread runs only while there are lookups. */
    public SocketOwners(EdgeEnvironment environment) {
        this(
                new SocketTables(Path.of("/proc/self")),
                environment.blockingPool("edge-socket-owners", 1),
                MAX_QUEUED_LOOKUPS);
    }

    SocketOwners(SocketTables tables, Executor background, int maxQueuedLookups) {
        this.tables = tables;
        this.background = background;
        this.queued = new ArrayBlockingQueue<>(maxQueuedLookups);
    }

    /**
     * Finds the owner of a request's connection. Call this method on the exchange's event loop.
     *
     * @param done receives the result on that loop, immediately if it is already known
     */
    public void find(Exchange exchange, Consumer<SocketOwner> done) {
        SocketOwner known = exchange.connection().attr(OWNER).get();
        if (known != null) {
            done.accept(known);
        } else if (exchange.connection() instanceof SocketChannel socket) {
            await(exchange, socket, done);
        } else {
            done.accept(SocketOwner.UNKNOWN);
        }
    }

    private void await(Exchange exchange, SocketChannel socket, Consumer<SocketOwner> done) {
        List<Consumer<SocketOwner>> waiting = socket.attr(WAITING).get();
        if (waiting != null) {
            waiting.add(done);
            return;
        }
        // Ask the socket for its addresses, because those of the exchange may be a proxy's claim.
        var ends = new Ends(socket.remoteAddress(), socket.localAddress());
        if (!queued.offer(new Lookup(exchange, socket, ends))) {
            done.accept(SocketOwner.BUSY);
            return;
        }
        socket.attr(WAITING).set(new ArrayList<>(List.of(done)));
        if (!isScheduled.getAndSet(true)) {
            background.execute(this::lookUpQueued);
        }
    }

    private void lookUpQueued() {
        // Clear the flag first, so that a lookup that misses this batch schedules the next one.
        isScheduled.set(false);
        List<Lookup> batch = new ArrayList<>();
        queued.drainTo(batch);
        Map<Ends, SocketOwner> owners = read(batch.stream().map(Lookup::ends).toList());
        for (Lookup lookup : batch) {
            SocketOwner owner = owners.getOrDefault(lookup.ends(), SocketOwner.UNKNOWN);
            lookup.exchange().execute(() -> finish(lookup.socket(), owner));
        }
    }

    private Map<Ends, SocketOwner> read(List<Ends> connections) {
        try {
            return tables.ownersOf(connections);
        } catch (IOException e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn(
                        "cannot identify local users, so their uploads need a token: {}",
                        e.getMessage());
            }
            return Map.of();
        }
    }

    private static void finish(SocketChannel socket, SocketOwner found) {
        // Once a connection has ended, its addresses may belong to another user's new socket.
        SocketOwner owner = socket.isActive() ? found : SocketOwner.CLOSED;
        socket.attr(OWNER).set(owner);
        socket.attr(WAITING).getAndSet(null).forEach(done -> done.accept(owner));
    }
}
