package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.neurocache.loops.EventLoops;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Connections from a range of loopback addresses that make a node hold memory, and never read.
 * Whether the node accepts them does not matter. Confined to one thread.
 */
final class Attackers implements AutoCloseable {
    private static final int STREAMS = 100;
    private static final int DEADLINE_SECONDS = 30;

    /** The node keeps a QUIC connection this long if the packet that closes it is lost. */
    private static final int QUIC_IDLE_SECONDS = 30;

    private final MultiThreadIoEventLoopGroup group =
            new EventLoops(1, () -> "attackers", NioIoHandler.newFactory());
    private final SslContext tls;

    private final InetSocketAddress server;
    private final int addresses;
    private final List<Runnable> http3Requests = new ArrayList<>();
    private final ChannelGroup http3Connections = new DefaultChannelGroup(group.next());
    private final List<QuicFragments> fragments = new ArrayList<>();
    private int opened;

    Attackers(InetSocketAddress server, int addresses) throws SSLException {
        this.server = server;
        this.addresses = addresses;
        this.tls =
                SslContextBuilder.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build();
    }

    /** Returns bytes that many connections can send without a copy. */
    static ByteBuf shared(byte[] bytes) {
        return Unpooled.unreleasableBuffer(
                Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(bytes.length).put(bytes).flip()));
    }

    private InetSocketAddress nextAddress() {
        int number = opened++ % addresses;
        return new InetSocketAddress(
                InetAddress.ofLiteral("127.1." + number / 250 + "." + (1 + number % 250)), 0);
    }

    private Channel connect() {
        return new Bootstrap()
                .group(group)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.SO_RCVBUF, 4096)
                .option(ChannelOption.SO_SNDBUF, 32 << 10)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(2048))
                .handler(new ChannelInboundHandlerAdapter())
                .connect(server, nextAddress())
                .awaitUninterruptibly()
                .channel();
    }

    /** Opens a connection without TLS and sends as much as the node takes. */
    void send(ByteBuf bytes) {
        Channel channel = connect();
        channel.pipeline().addLast(new Discard());
        var _ = channel.writeAndFlush(bytes.duplicate());
    }

    /** Opens a connection with TLS and sends a request. */
    void sendOverTls(String request) throws InterruptedException {
        Channel channel = connect();
        SslHandler handler = tls.newHandler(channel.alloc());
        channel.pipeline().addLast(handler, new Discard());
        handler.handshakeFuture().await(DEADLINE_SECONDS, SECONDS);
        channel.writeAndFlush(Unpooled.copiedBuffer(request, ISO_8859_1))
                .await(DEADLINE_SECONDS, SECONDS);
        // TLS would keep reading until it has a whole record.
        var _ =
                channel.eventLoop()
                        .submit(() ->
                                channel.pipeline().toMap().containsValue(handler)
                                        && channel.pipeline().remove(handler) != null);
    }

    /** Opens an HTTP/3 connection and sends fragments of a stream that can never be read. */
    void sendFragments() throws InterruptedException, GeneralSecurityException {
        var sender = new QuicFragments();
        if (connectQuic(sender) != null) {
            sender.send(server);
            fragments.add(sender);
        }
    }

    /**
     * Opens HTTP/3 connections that elicit acknowledgments but never send any, until the node
     * closes one or holds 140 MB. Pings that arrive together on one connection would get one ACK
     * frame.
     */
    void sendPings(BooleanSupplier hasClosedOne)
            throws InterruptedException, GeneralSecurityException {
        List<QuicFragments> senders = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            var sender = new QuicFragments();
            if (connectQuic(sender) != null) {
                senders.add(sender);
            }
        }
        fragments.addAll(senders);
        for (int round = 0; round < 2_000; round++) {
            for (QuicFragments sender : senders) {
                sender.ping(server);
            }
            for (QuicFragments sender : senders) {
                // A node on a busy machine can be slow to reply without having closed anything.
                if (!sender.awaitAcknowledgment() && hasClosedOne.getAsBoolean()) {
                    return;
                }
            }
        }
    }

    private @Nullable QuicChannel connectQuic(QuicFragments tap) throws InterruptedException {
        QuicSslContext quic =
                QuicSslContextBuilder.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .applicationProtocols(Http3.supportedApplicationProtocols())
                        .keylog(tap)
                        .build();
        ChannelHandler codec =
                Http3.newQuicClientCodecBuilder()
                        .sslContext(quic)
                        .maxIdleTimeout(QUIC_IDLE_SECONDS, SECONDS)
                        .initialMaxData(16 << 10)
                        .initialMaxStreamDataBidirectionalLocal(64)
                        .build();
        Channel udp =
                new Bootstrap()
                        .group(group)
                        .channel(NioDatagramChannel.class)
                        .handler(codec)
                        .bind(nextAddress())
                        .sync()
                        .channel();
        udp.pipeline().addFirst(tap);
        Future<QuicChannel> connecting =
                QuicChannel.newBootstrap(udp)
                        .handler(new Http3ClientConnectionHandler())
                        .streamHandler(new Discard())
                        .remoteAddress(server)
                        .connect();
        if (!connecting.await(DEADLINE_SECONDS, SECONDS) || !connecting.isSuccess()) {
            return null;
        }
        // The last packet of the handshake leaves after the read that completed it.
        udp.eventLoop().submit(() -> {}).sync();
        QuicChannel connection = connecting.getNow();
        connection.pipeline().addLast(new Discard());
        http3Connections.add(connection);
        return connection;
    }

    /**
     * Opens an HTTP/3 connection for the maximum number of large requests, none of which is ever
     * completed.
     */
    void sendOverHttp3(String method, String path, ByteBuf body) throws InterruptedException {
        QuicChannel connection = connectQuic(new QuicFragments());
        if (connection == null) {
            return;
        }

        Http3Headers head =
                new DefaultHttp3Headers()
                        .method(method)
                        .scheme("https")
                        .authority("localhost")
                        .path(path);
        head.add("content-length", body.isReadable() ? "100000000" : "0");
        for (int field = 0; field < 190; field++) {
            // This header is in QPACK's static table, so it takes almost no space on the wire.
            head.add(
                    "content-security-policy",
                    "script-src 'none'; object-src 'none'; base-uri 'none'");
        }
        Runnable requests =
                () -> {
                    for (int i = 0; i < STREAMS; i++) {
                        var _ = Http3.newRequestStream(connection, new Request(head, body));
                    }
                };
        http3Requests.add(requests);
    }

    /**
     * Sends the requests of all HTTP/3 connections. If they were sent earlier, their packets would
     * crowd out the handshakes.
     */
    void startHttp3Requests() {
        for (int i = 0; i < http3Requests.size(); i++) {
            // Stagger the requests, because a single burst would overflow the node's socket buffer.
            var _ = group.schedule(http3Requests.get(i), 30L * i, MILLISECONDS);
        }
    }

    /** Sends a request on a new stream. */
    private static final class Request extends ChannelInboundHandlerAdapter {
        private final Http3Headers head;
        private final ByteBuf body;

        Request(Http3Headers head, ByteBuf body) {
            this.head = head;
            this.body = body;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.channel().config().setAutoRead(false);
            ctx.pipeline().addLast(new Discard());
            var _ = ctx.writeAndFlush(new DefaultHttp3HeadersFrame(head));
            if (body.isReadable()) {
                var _ = ctx.writeAndFlush(new DefaultHttp3DataFrame(body.duplicate()));
            }
        }
    }

    /** Discards incoming data, and ignores errors on connections that the node has closed. */
    @ChannelHandler.Sharable
    private static final class Discard extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (!(message instanceof Channel)) {
                ReferenceCountUtil.release(message);
            } else {
                ctx.fireChannelRead(message);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }
    }

    /** Closes all connections. */
    @Override
    public void close() throws GeneralSecurityException {
        for (QuicFragments sender : fragments) {
            sender.end(server);
        }

        for (Channel connection : http3Connections) {
            connection.close().awaitUninterruptibly();
        }
        group.shutdownGracefully(0, 1, SECONDS).awaitUninterruptibly();
    }
}
