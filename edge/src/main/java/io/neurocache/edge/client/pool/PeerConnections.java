package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.transport.SilenceDetector;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginSite;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Creates the calls to all peers over one transport, and manages their connection pools.
 *
 * <p>This class is thread-safe, but a method that takes an event loop must be called on that loop.
 */
abstract class PeerConnections {
    final ConnectionPools pools;
    final PeerOptions options;
    final PeerTracker tracker;

    /** How long a peer with calls in progress may be silent before it is probed. */
    final Duration probeAfter;

    /**
     * The destination of all calls. It has no TLS server name, because peers are identified by
     * their keys.
     */
    final Transfer.Destination destination;

    PeerConnections(EventLoopGroup group, Semaphore freeSockets, PeerOptions options) {
        this.options = options;
        this.probeAfter = options.silence().dividedBy(SilenceDetector.PEER_PERIODS);
        this.pools = new ConnectionPools(group, options.pooling(), probeAfter, freeSockets);
        this.tracker = new PeerTracker(options, System::nanoTime);
        long silenceNanos = Math.min(options.head().toNanos(), options.stall().toNanos());
        this.destination =
                new Transfer.Destination(
                        "",
                        OriginSite.NONE,
                        new AtomicBoolean(),
                        options.connect().toNanos(),
                        silenceNanos);
    }

    /** Creates a call, which the caller must start. */
    abstract PeerCall newCall(
            EventLoop loop,
            PeerAddress peer,
            RequestHead head,
            Object client,
            OriginListener listener);

    /** Opens a connection in the background, unless one exists or the peer is in backoff. */
    abstract void prepare(EventLoop loop, PeerAddress peer);

    /** Drops the state of all other peers, and closes their connections once they are idle. */
    void retain(Set<PeerAddress> members) {
        tracker.retain(members);
        disconnect(peer -> !members.contains(peer));
    }

    /** Closes the current connections to the matching peers once they are idle. */
    void disconnect(Predicate<PeerAddress> isAffected) {
        pools.close(
                connector -> connector instanceof PeerConnector to && isAffected.test(to.peer()));
    }
}
