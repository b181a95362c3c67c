package io.neurocache.edge.testing;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.http.RequestHead;
import java.util.Collection;
import java.util.List;

/**
 * A client that reports every peer as down. The real client cannot run in virtual time, because it
 * resolves names on other threads and measures its backoff with the system clock.
 */
final class UnreachablePeers implements PeerClient {
    @Override
    public OriginCall fetch(
            EventLoop loop,
            PeerAddress peer,
            RequestHead request,
            Object client,
            OriginListener listener) {
        throw new AssertionError("peers need the sockets of an EdgeRig");
    }

    @Override
    public List<PeerAddress> order(Collection<PeerAddress> peers) {
        return List.copyOf(peers);
    }

    @Override
    public boolean isBackingOff(PeerAddress peer) {
        return true;
    }

    @Override
    public void retain(Collection<PeerAddress> members) {
        // There are no connections to close.
    }
}
