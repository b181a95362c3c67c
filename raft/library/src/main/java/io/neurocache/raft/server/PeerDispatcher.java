package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Message;
import io.neurocache.raft.transport.PeerLink;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.WireException;
import java.util.function.Supplier;

/**
 * Dispatches the frames that peers send on connections made by this server, as {@link
 * PortConnection} does for incoming connections. Event loop only.
 */
final class PeerDispatcher implements PeerLink.Listener {
    private final Supplier<Driver> driver;

    /** Creates a dispatcher for a driver that need not exist before the first frame. */
    PeerDispatcher(Supplier<Driver> driver) {
        this.driver = driver;
    }

    @Override
    public void connected(PeerFrame.Hello reply) {
        driver.get().connections().acceptedBy(reply);
        driver.get().connected(reply);
    }

    @Override
    public void received(Message message) {
        driver.get().replica().received(message);
    }

    @Override
    public void receivedRequest(int from, ByteString request) throws WireException {
        driver.get().listener().receivedRequest(from, request);
    }

    @Override
    public void receivedReply(ByteString reply) throws WireException {
        driver.get().listener().receivedReply(reply);
    }

    @Override
    public void receivedSideChannel(int from, ByteString body) {
        driver.get().listener().receivedSideChannel(from, body);
    }

    @Override
    public void internalError(Throwable cause) {
        driver.get().internalError(cause);
    }
}
