package io.neurocache.edge.client;

import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The part of a {@link PeerPool} that belongs to one event loop. Confined to that loop. */
final class PeerLoop {
    private final EventLoop loop;
    private final PeerPool.Shared shared;
    private final Map<PeerAddress, PeerLink> links = new HashMap<>();

    /** The number of connections, including those being opened. */
    private int connections;

    private boolean closed;

    PeerLoop(EventLoop loop, PeerPool.Shared shared) {
        this.loop = loop;
        this.shared = shared;
    }

    EventLoop loop() {
        return loop;
    }

    PeerPool.Shared shared() {
        return shared;
    }

    PeerOptions options() {
        return shared.options();
    }

    PoolCounters counters() {
        return shared.counters();
    }

    PeerTracker tracker() {
        return shared.tracker();
    }

    PeerLink to(PeerAddress peer) {
        PeerLink known = links.get(peer);
        if (known == null) {
            known = new PeerLink(this, peer);
            links.put(peer, known);
            if (closed) {
                known.close();
            }
        }
        return known;
    }

    /** Opens a connection to a peer in advance, if that is allowed. */
    void connect(PeerAddress peer) {
        if (!closed) {
            to(peer).connect();
        }
    }

    /** Reserves a connection. Closes an idle one if the limit is reached. */
    boolean reserveConnection() {
        int max = options().limits().maxConnections();
        if (connections >= max) {
            closeLongestIdle();
        }
        if (connections >= max) {
            return false;
        }
        connections++;
        return true;
    }

    /** Releases the reservation of a connection that closed or failed to open. */
    void releaseConnection() {
        connections--;
    }

    private void closeLongestIdle() {
        @Nullable PeerConnection longest = null;
        for (PeerLink each : links.values()) {
            PeerConnection idle = each.idle();
            if (idle != null && (longest == null || idle.idleNanos() > longest.idleNanos())) {
                longest = idle;
            }
        }
        if (longest != null) {
            longest.close();
        }
    }

    /** Removes a link if it is unused. Runs later, because the caller may be about to use it. */
    void removeIfUnused(PeerLink unused) {
        if (unused.isUnused()) {
            loop.execute(() -> {
                if (unused.isUnused()) {
                    links.remove(unused.peer(), unused);
                }
            });
        }
    }

    void retain(Set<PeerAddress> members) {
        for (PeerLink each : List.copyOf(links.values())) {
            if (!members.contains(each.peer())) {
                links.remove(each.peer());
                each.close();
            }
        }
    }

    void close() {
        closed = true;
        List.copyOf(links.values()).forEach(PeerLink::close);
    }
}
