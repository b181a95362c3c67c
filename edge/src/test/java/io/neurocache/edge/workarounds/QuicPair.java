package io.neurocache.edge.workarounds;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Ticker;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.server.TestIdentity;
import io.neurocache.loops.Handlers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A Netty QUIC client and server that are connected in memory. The test decides when datagrams are
 * delivered or lost.
 *
 * <p>No timer ever fires, so the result does not depend on the speed of the machine.
 */
public final class QuicPair implements AutoCloseable {
    static final InetSocketAddress CLIENT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    static final InetSocketAddress SERVER =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);
    static final String PROTOCOL = "test";
    private static final int WINDOW_BYTES = 1 << 20;

    /** The two ends of one stream. */
    public record Ends(QuicStreamChannel client, QuicStreamChannel server) {}

    public final EmbeddedChannel clientSocket = socket(CLIENT, SERVER);
    public final EmbeddedChannel serverSocket = socket(SERVER, CLIENT);

    /** The client's address as the server sees it. A test can change it to imitate a NAT. */
    public InetSocketAddress visibleClient = CLIENT;

    /** The user events and exceptions of the server's connections and streams. */
    final List<Object> serverEvents = new ArrayList<>();

    final List<QuicChannel> serverConnections = new ArrayList<>();
    private final List<QuicStreamChannel> serverStreams = new ArrayList<>();

    /**
     * Returns the configuration of a server, which a test may change before it calls {@link
     * #listen}.
     */
    public QuicServerCodecBuilder server() {
        ServerCertificate identity = TestIdentity.shared().certificate();
        return new QuicServerCodecBuilder()
                .sslContext(
                        QuicSslContextBuilder.forServer(identity.key(), null, identity.leaf())
                                .applicationProtocols(PROTOCOL)
                                .build())
                .initialMaxData(WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalRemote(WINDOW_BYTES)
                .initialMaxStreamsBidirectional(10)
                .handler(recordIn(serverConnections))
                .streamHandler(recordIn(serverStreams));
    }

    private <C extends Channel> ChannelHandler recordIn(List<C> channels) {
        return Handlers.<C>onInit(channel -> {
            channels.add(channel);
            channel.pipeline().addLast(new Recorder(serverEvents));
        });
    }

    void listen(QuicServerCodecBuilder server) {
        serverSocket.pipeline().addLast(server.build());
    }

    /** Runs a handshake as far as it gets. */
    Future<QuicChannel> handshake(String protocol) {
        QuicSslContext tls =
                QuicSslContextBuilder.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .applicationProtocols(protocol)
                        .build();
        clientSocket
                .pipeline()
                .addLast(
                        new QuicClientCodecBuilder()
                                .sslContext(tls)
                                .initialMaxData(WINDOW_BYTES)
                                .initialMaxStreamDataBidirectionalLocal(WINDOW_BYTES)
                                .initialMaxStreamsUnidirectional(1)
                                .build());
        Future<QuicChannel> connecting =
                QuicChannel.newBootstrap(clientSocket)
                        .handler(new Recorder(new ArrayList<>()))
                        .remoteAddress(SERVER)
                        .connect();
        exchange();
        return connecting;
    }

    /** Starts a server, and returns the client's end of a connection to it. */
    public QuicChannel connect(QuicServerCodecBuilder server) {
        listen(server);
        return handshake(PROTOCOL).resultNow();
    }

    /** Opens a stream and delivers its first frame. */
    public Ends open(QuicChannel client, QuicStreamFrame first) {
        QuicStreamChannel stream =
                client.createStream(QuicStreamType.BIDIRECTIONAL, new Recorder(new ArrayList<>()))
                        .resultNow();
        var _ = stream.writeAndFlush(first);
        exchange();
        return new Ends(stream, serverStreams.getLast());
    }

    /** Delivers datagrams in both directions until there are no more. */
    public void exchange() {
        do {
            deliverToServer();
            deliverToClient();
        } while (!clientSocket.outboundMessages().isEmpty());
    }

    public void deliverToServer() {
        deliver(clientSocket, visibleClient, serverSocket);
    }

    private void deliverToClient() {
        deliver(serverSocket, SERVER, clientSocket);
    }

    private static void deliver(
            EmbeddedChannel from, InetSocketAddress sender, EmbeddedChannel to) {
        from.runPendingTasks();
        for (DatagramPacket sent = from.readOutbound(); sent != null; sent = from.readOutbound()) {
            var recipient = (InetSocketAddress) to.localAddress();
            to.writeInbound(new DatagramPacket(sent.content(), recipient, sender));
        }
    }

    @Override
    public void close() {
        for (EmbeddedChannel socket : List.of(clientSocket, serverSocket)) {
            socket.finishAndReleaseAll();
        }
    }

    private static EmbeddedChannel socket(InetSocketAddress local, InetSocketAddress remote) {
        return new EmbeddedChannel(EmbeddedChannel.builder().ticker(new RecedingClock())) {
            @Override
            protected SocketAddress localAddress0() {
                return local;
            }

            @Override
            protected SocketAddress remoteAddress0() {
                return remote;
            }
        };
    }

    private static final class Recorder extends ChannelInboundHandlerAdapter {
        private final List<Object> events;

        Recorder(List<Object> events) {
            this.events = events;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            events.add(event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            events.add(cause);
        }
    }

    /**
     * A clock that runs backwards. Stopping it would not be enough: quiche reads the real clock,
     * and Netty schedules its overdue timers with a delay of zero.
     */
    private static final class RecedingClock implements Ticker {
        private long nanos = Long.MAX_VALUE / 2;

        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return --nanos;
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            throw new UnsupportedOperationException("no time passes");
        }
    }
}
