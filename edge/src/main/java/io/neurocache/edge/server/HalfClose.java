package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;

/** Closes the sending direction of a connection while the client may still send. */
final class HalfClose {
    private HalfClose() {}

    static void shutdownOutput(Channel channel) {
        if (!channel.isActive()) {
            return;
        }
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            Futures.ignored(tls.closeOutbound());
        } else if (channel instanceof DuplexChannel duplex) {
            Futures.ignored(duplex.shutdownOutput());
        }
    }
}
