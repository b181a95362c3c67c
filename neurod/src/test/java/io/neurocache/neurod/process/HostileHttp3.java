package io.neurocache.neurod.process;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Sends HTTP/3 requests that are canceled immediately, and datagrams that are not valid QUIC. */
final class HostileHttp3 extends Traffic {
    private static final int REQUESTS = 100;

    private final InetSocketAddress server;
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final QuicSslContext tls =
            QuicSslContextBuilder.forClient()
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .applicationProtocols(Http3.supportedApplicationProtocols())
                    .build();

    HostileHttp3(InetSocketAddress server) {
        this.server = server;
    }

    @Override
    void once() throws Exception {
        noise();
        Channel udp =
                new Bootstrap()
                        .group(group)
                        .channel(NioDatagramChannel.class)
                        .handler(
                                Http3.newQuicClientCodecBuilder()
                                        .sslContext(tls)
                                        .maxIdleTimeout(5, TimeUnit.SECONDS)
                                        .initialMaxData(1 << 20)
                                        .initialMaxStreamDataBidirectionalLocal(1 << 16)
                                        .build())
                        .bind(0)
                        .sync()
                        .channel();
        try {
            QuicChannel connection =
                    QuicChannel.newBootstrap(udp)
                            .handler(new Http3ClientConnectionHandler())
                            .remoteAddress(server)
                            .connect()
                            .get(5, TimeUnit.SECONDS);
            for (int i = 0; i < REQUESTS && connection.isActive(); i++) {
                cancelled(connection);
            }
        } catch (ExecutionException | java.util.concurrent.TimeoutException expected) {
            // The server ends connections that cancel too much, and may refuse the next ones.
            random.nextInt();
        } finally {
            udp.close().sync();
        }
    }

    private void noise() throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int i = random.nextInt(50); i >= 0; i--) {
                byte[] bytes = new byte[random.nextInt(1_400)];
                random.nextBytes(bytes);
                socket.send(new DatagramPacket(bytes, bytes.length, server));
            }
        }
    }

    private void cancelled(QuicChannel connection) throws Exception {
        QuicStreamChannel stream =
                Http3.newRequestStream(connection, new Ignored()).get(1, TimeUnit.SECONDS);
        Http3Headers head =
                new DefaultHttp3Headers()
                        .method("GET")
                        .scheme("https")
                        .authority("localhost")
                        .path((random.nextBoolean() ? "/good/" : "/never-") + random.nextInt(500));
        // The server may have ended the connection, so the outcome of these does not matter.
        var _ = stream.writeAndFlush(new DefaultHttp3HeadersFrame(head));
        var _ = stream.shutdownInput(0x10c);
        var _ = stream.close();
    }

    /** Releases any frames that still arrive. */
    private static final class Ignored extends Http3RequestStreamInboundHandler {
        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3HeadersFrame frame) {}

        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3DataFrame frame) {
            frame.release();
        }

        @Override
        protected void channelInputClosed(ChannelHandlerContext ctx) {}
    }

    @Override
    public void close() {
        var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
