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
import io.neurocache.edge.http.address.Addresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Reads the PROXY protocol header, which a TCP proxy sends to pass on the client's address.
 *
 * <p>On a listener that uses this protocol, every connection must start with the header and must
 * come from a trusted proxy, because clients could otherwise forge their addresses. The timeout for
 * a connection's first bytes also applies to the header.
 */
final class ProxyProtocol extends SimpleChannelInboundHandler<HAProxyMessage> {
    /**
     * The maximum size of the optional TLV data that may follow the addresses in a version 2
     * header.
     */
    private static final int MAX_OPTIONS_BYTES = 4 << 10;

    private static final AttributeKey<InetSocketAddress> CLIENT =
            AttributeKey.valueOf(ProxyProtocol.class, "client");

    private ProxyProtocol() {}

    /**
     * Adds the handlers that read the header, provided that the connection comes from a trusted
     * proxy.
     *
     * @param proxies the address ranges of the trusted proxies
     * @return false if the connection does not come from a trusted proxy
     */
    static boolean addTo(ChannelPipeline pipeline, List<AddressRange> proxies) {
        boolean isProxy =
                pipeline.channel().remoteAddress() instanceof InetSocketAddress remote
                        && Addresses.anyContains(proxies, remote.getAddress());
        if (isProxy) {
            pipeline.addLast(new HAProxyMessageDecoder(MAX_OPTIONS_BYTES), new ProxyProtocol());
        }
        return isProxy;
    }

    /**
     * Returns the client address that the proxy reported, or the channel's remote address if none
     * was reported.
     */
    static InetSocketAddress clientAddress(Channel channel) {
        InetSocketAddress reported = channel.attr(CLIENT).get();
        return reported == null ? (InetSocketAddress) channel.remoteAddress() : reported;
    }

    /**
     * Records the client's address and removes this handler. A header without an address indicates
     * a connection made by the proxy itself, for example for a health check.
     */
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
