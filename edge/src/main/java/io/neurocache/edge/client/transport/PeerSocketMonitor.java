package io.neurocache.edge.client.transport;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.Errors.NativeIoException;
import java.net.PortUnreachableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the UDP socket of a connection below QUIC: when datagrams arrive, and whether the peer's
 * host refuses datagrams (ICMP "port unreachable"), which QUIC itself would treat as packet loss.
 */
public final class PeerSocketMonitor extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSocketMonitor.class);

    private final ChannelFutureListener written =
            done -> {
                if (done.cause() != null) {
                    failed(done.cause());
                }
            };
    private Runnable onRefused = () -> {};
    private Runnable onReceived = () -> {};
    private boolean refused;

    /**
     * Sets the action for when the peer's host refuses datagrams. Runs it at once if that has
     * already happened.
     */
    public void onRefused(Runnable then) {
        onRefused = then;
        if (refused) {
            then.run();
        }
    }

    /** Sets the action for each datagram that arrives. */
    public void onReceived(Runnable then) {
        onReceived = then;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object datagram) {
        onReceived.run();
        ctx.fireChannelRead(datagram);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object datagram, ChannelPromise promise) {
        var _ = ctx.write(datagram, promise.unvoid().addListener(written));
    }

    /**
     * Handles an error of the socket, which a handler after QUIC's must pass here. Reports a
     * refusal once; any other error counts as a lost packet.
     */
    public void failed(Throwable cause) {
        if (!isRefusal(cause)) {
            LOG.debug("cannot send or receive a datagram of a peer connection", cause);
        } else if (!refused) {
            refused = true;
            onRefused.run();
        }
    }

    private static boolean isRefusal(Throwable cause) {
        return cause instanceof PortUnreachableException
                || (cause instanceof NativeIoException rejected
                        && rejected.expectedErr() == Errors.ERROR_ECONNREFUSED_NEGATIVE);
    }
}
