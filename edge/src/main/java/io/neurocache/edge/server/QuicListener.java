package io.neurocache.edge.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicCongestionControlAlgorithm;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.neurocache.base.Budget;
import io.neurocache.edge.server.limits.QuicMemory;
import io.neurocache.edge.server.limits.QuicStreamCredit;
import io.neurocache.edge.server.limits.ServerTimeouts;
import io.neurocache.loops.Handlers;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds the UDP sockets for HTTP/3 and accepts QUIC connections on them. With epoll, each event
 * loop gets its own socket. Other platforms use a single socket, because they do not distribute
 * datagrams across sockets that share a port.
 */
record QuicListener(
        ServerContext serverContext,
        IoThreads threads,
        ChannelGroup connections,
        QuicStreamCredit.Internals internals,
        Profile profile) {
    private static final Logger LOG = LoggerFactory.getLogger(QuicListener.class);

    private static final int RECEIVE_BUFFER_BYTES = 2 << 20;

    private static final int DATAGRAM_BYTES = 2 << 10;

    /**
     * The maximum number of datagrams to read per poll. The socket must be drained faster than a
     * single client can fill it, or the kernel would drop other clients' datagrams. Reading this
     * many is cheap, because datagrams from a client that has used up its {@linkplain Turns turn}
     * are only queued.
     */
    private static final int DATAGRAMS_PER_READ = 256;

    /**
     * The size of the largest UDP datagram, which limits the packets that one system call sends.
     */
    private static final int MAX_BATCH_BYTES = 65_507;

    private static final ChannelOption<Integer> IP_MTU_DISCOVER =
            new IntegerUnixChannelOption("IP_MTU_DISCOVER", 0, 10);
    private static final ChannelOption<Integer> IPV6_MTU_DISCOVER =
            new IntegerUnixChannelOption("IPV6_MTU_DISCOVER", 41, 23);

    /**
     * The value for {@code IP_MTU_DISCOVER} and {@code IPV6_MTU_DISCOVER} that forbids
     * fragmentation and ignores ICMP messages.
     */
    private static final int PMTUDISC_PROBE = 3;

    private static final ChannelOption<Integer> SO_DOMAIN =
            new IntegerUnixChannelOption("SO_DOMAIN", 1, 39);
    private static final int AF_INET6 = 10;

    /**
     * The socket's write buffer limits. They are set above the size of a single flush, because
     * Netty iterates over all connections whenever the socket becomes writable again.
     */
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(64 << 10, 128 << 10);

    /**
     * The connection's flow-control window. Once paused request bodies fill half of it, the quiche
     * library stops granting credit to the other streams.
     */
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    private static final int STREAM_WINDOW_BYTES = 256 << 10;
    private static final int CONTROL_STREAM_WINDOW_BYTES = 16 << 10;
    private static final int CONTROL_STREAMS = 8;

    /** The kind of traffic that a listener is tuned for. */
    enum Profile {
        /**
         * Many short connections over unknown paths, which use small packets and CUBIC. The bursts
         * of unpaced BBR overflow a path's short queues, and Netty's pacing depends on timers,
         * which run late on a busy node.
         */
        VISITORS,

        /**
         * A few long-lived connections, which probe for larger packets and use BBR. All transfers
         * to a peer share one congestion window, and CUBIC would keep it tiny on a long path with
         * random loss.
         */
        PEERS;

        /**
         * The initial congestion window, which BBR also uses as its minimum. Between nearby nodes,
         * the default of 10 packets would make the batches small and cost CPU time.
         */
        private static final int PEER_WINDOW_PACKETS = 32;

        QuicServerCodecBuilder withCongestionControl(QuicServerCodecBuilder codec) {
            return switch (this) {
                case VISITORS ->
                        codec.congestionControlAlgorithm(QuicCongestionControlAlgorithm.CUBIC);
                case PEERS ->
                        codec.congestionControlAlgorithm(QuicCongestionControlAlgorithm.BBR)
                                .initialCongestionWindowPackets(PEER_WINDOW_PACKETS);
            };
        }
    }

    /** Binds the UDP sockets to an address and returns them. The caller must close them. */
    ChannelGroup bind(InetSocketAddress address) throws ListenException {
        List<EventLoop> loops = new ArrayList<>();
        threads.group().forEach(loop -> loops.add((EventLoop) loop));
        var steering = new QuicSteering(threads.epoll() ? loops.size() : 1);
        ChannelGroup sockets = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
        for (QuicSteering.Socket socket : steering.sockets) {
            ChannelFuture bound =
                    bootstrap(loops.get(sockets.size()), socket)
                            .bind(address)
                            .awaitUninterruptibly();
            if (!bound.isSuccess()) {
                sockets.close().awaitUninterruptibly();
                throw new ListenException("UDP", address, bound.cause());
            }
            sockets.add(bound.channel());
        }
        return sockets;
    }

    private Bootstrap bootstrap(EventLoop loop, QuicSteering.Socket socket) {
        var bootstrap = new Bootstrap();
        if (threads.epoll()) {
            bootstrap.option(UnixChannelOption.SO_REUSEPORT, true);
        }
        return bootstrap
                .group(loop)
                .channel(threads.datagramChannel())
                .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(DATAGRAM_BYTES)
                                .maxMessagesPerRead(DATAGRAMS_PER_READ))
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(Handlers.onInit(channel -> addHandlers(channel, socket)));
    }

    /**
     * Builds the pipeline of a UDP socket. An error in one datagram is only logged, so that it does
     * not affect other connections.
     */
    private void addHandlers(Channel channel, QuicSteering.Socket socket) {
        var unproven = new UnprovenClients();
        QuicMemory.Part memory = serverContext.memory.quic(channel.eventLoop());
        var traffic =
                Handlers.onRead(datagram -> memory.received(bytesOf(datagram), System.nanoTime()));
        int packetBytes =
                profile == Profile.PEERS && forbidFragments(channel)
                        ? QuicPacketSize.ETHERNET_BYTES
                        : QuicPacketSize.SAFE_BYTES;
        ChannelHandler codec =
                codec(unproven, packetBytes).connectionIdAddressGenerator(socket).build();
        channel.pipeline()
                .addLast(
                        socket,
                        new QuicTurns(serverContext.turns(channel.eventLoop())),
                        new QuicAddressGuard(codec, System::nanoTime),
                        unproven,
                        traffic,
                        codec)
                .addLast(Handlers.onError(cause -> LOG.debug("cannot process a datagram", cause)));
    }

    /**
     * Forbids the fragmentation of a socket's packets, and returns whether that succeeded. An
     * oversized probe would otherwise arrive in fragments, while the data that follows it would be
     * lost, because packets sent with segmentation offload are never fragmented.
     */
    private static boolean forbidFragments(Channel socket) {
        try {
            return socket.config().setOption(IP_MTU_DISCOVER, PMTUDISC_PROBE)
                    && (socket.config().getOption(SO_DOMAIN) != AF_INET6
                            || socket.config().setOption(IPV6_MTU_DISCOVER, PMTUDISC_PROBE));
        } catch (ChannelException e) {
            LOG.debug("cannot forbid fragmentation, so QUIC packets stay small", e);
            return false;
        }
    }

    private static int bytesOf(Object datagram) {
        return ((DatagramPacket) datagram).content().readableBytes();
    }

    private QuicServerCodecBuilder codec(UnprovenClients unproven, int packetBytes) {
        // Skip address validation only while memory is plentiful, so that packets with forged
        // addresses cannot cause real clients to be shed.
        BiPredicate<ByteBuf, InetSocketAddress> needsNoRetry =
                (id, address) ->
                        serverContext.memory.isQuicPlentiful() && unproven.admit(id, address);
        // Set QUIC's idle timeout higher than the server's own timeouts, because QUIC would
        // otherwise close a connection with a stalled request body without sending a 408.
        // Http3Connection closes idle connections itself.
        ServerTimeouts timeouts = serverContext.timeouts;
        Duration silence = timeouts.idle().plus(timeouts.uploadGrace());
        QuicServerCodecBuilder codec =
                profile.withCongestionControl(Http3.newQuicServerCodecBuilder())
                        .sslEngineProvider(channel -> currentContext().newEngine(channel.alloc()))
                        .maxIdleTimeout(silence.toMillis(), TimeUnit.MILLISECONDS)
                        .initialMaxData(CONNECTION_WINDOW_BYTES)
                        .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW_BYTES)
                        .initialMaxStreamDataBidirectionalLocal(0)
                        .initialMaxStreamDataUnidirectional(CONTROL_STREAM_WINDOW_BYTES)
                        .initialMaxStreamsBidirectional(serverContext.limits.streams())
                        .initialMaxStreamsUnidirectional(CONTROL_STREAMS)
                        .maxSendUdpPayloadSize(packetBytes)
                        .discoverPmtu(packetBytes > QuicPacketSize.SAFE_BYTES)
                        .maxRecvUdpPayloadSize(1500)

                        // Ask clients not to change their address; see QuicAddressGuard.
                        .activeMigration(false)
                        .tokenHandler(
                                new QuicTokens(System::nanoTime, new SecureRandom(), needsNoRetry))
                        .handler(
                                Handlers.<QuicChannel>onInit(channel -> accept(channel, unproven)));
        if (threads.epoll()) {
            codec.option(
                    QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                    EpollQuicUtils.newSegmentedAllocator(MAX_BATCH_BYTES / packetBytes));
        }
        return codec;
    }

    private QuicSslContext currentContext() {
        TlsContexts contexts = Objects.requireNonNull(serverContext.tls);
        return Objects.requireNonNull(contexts.quic());
    }

    private void accept(QuicChannel channel, UnprovenClients unproven) {
        var address = (InetSocketAddress) Objects.requireNonNull(channel.remoteSocketAddress());
        Object client =
                unproven.track(channel)
                        ? UnprovenClients.class
                        : Budget.clientOf(address.getAddress());
        if (!serverContext.admits(channel, connections)) {
            var _ = channel.close();
            return;
        }
        new Http3Connection(serverContext, channel, client, internals).start();
    }
}
