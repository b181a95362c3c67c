package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol.AddressFamily;
import io.netty.util.AttributeKey;
import io.neurocache.base.Budget;
import io.neurocache.edge.http.address.AddressRange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Reads the PROXY protocol header with which a TCP proxy passes on the client's address. On a
 * listener for such proxies every connection must have one, and must come from a listed address:
 * otherwise clients could forge theirs. The deadline for the first bytes of a connection also
 * covers the header.
 */
final class ProxyProtocol extends SimpleChannelInboundHandler<HAProxyMessage> {
    /** The maximum size of what version 2 of the protocol adds to the addresses. */
    private static final int MAX_OPTIONS_BYTES = 4 << 10;

    private static final AttributeKey<InetSocketAddress> CLIENT =
            AttributeKey.valueOf(ProxyProtocol.class, "client");

    private ProxyProtocol() {}

    /**
     * Adds the handlers that read the header.
     *
     * @param proxies the addresses of the proxies
     * @return false if the connection does not come from a proxy
     */
    static boolean addTo(ChannelPipeline pipeline, List<AddressRange> proxies) {
        boolean isProxy =
                pipeline.channel().remoteAddress() instanceof InetSocketAddress remote
                        && AddressRange.anyContains(proxies, remote.getAddress());
        if (isProxy) {
            pipeline.addLast(new HAProxyMessageDecoder(MAX_OPTIONS_BYTES), new ProxyProtocol());
        }
        return isProxy;
    }

    /** Returns the address of the client that a proxy reported, or that of the connection. */
    static InetSocketAddress clientAddress(Channel channel) {
        InetSocketAddress reported = channel.attr(CLIENT).get();
        return reported == null ? (InetSocketAddress) channel.remoteAddress() : reported;
    }

    /** A header without an address is from the proxy itself, such as a health check. */
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HAProxyMessage header) {
        AddressFamily family = header.proxiedProtocol().addressFamily();
        if (family == AddressFamily.AF_IPv4 || family == AddressFamily.AF_IPv6) {
            InetAddress address = InetAddress.ofLiteral(header.sourceAddress());
            ctx.channel().attr(CLIENT).set(new InetSocketAddress(address, header.sourcePort()));
            TcpGuard.of(ctx.pipeline()).share.moveTo(Budget.clientOf(address));
        }
        ctx.pipeline().remove(this);
    }
}
