package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.loops.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests which event loop serves an HTTP/3 connection, what happens when its client's address
 * changes, and which clients get a Retry packet.
 */
@Tag("long")
final class QuicListenerIT {
    private static final String GROUP = "X25519";

    /** Only Linux offers a second loopback address by default. */
    private static final InetAddress OTHER_IP = InetAddress.ofLiteral("127.0.0.2");

    private final Set<String> threads = ConcurrentHashMap.newKeySet();

    private TestServer server(int loops) throws IOException {
        return server(loops, _ -> threads.add(Thread.currentThread().getName()));
    }

    private static TestServer server(int loops, ResponseListener listener) throws IOException {
        return new TestServer(
                IoThreads.start(IoThreads.Transport.BEST, loops),
                options ->
                        options.withIdentity(TestIdentity.shared().certificate())
                                .withResponseListener(listener));
    }

    @Test
    void connectionsAreSpreadOverAllLoops() throws Exception {
        try (TestServer server = server(2)) {
            assumeTrue(Epoll.isAvailable());
            for (int i = 0; i < 50 && threads.size() < 2; i++) {
                get(server.secure("/"));
            }
        }
        assertEquals(Set.of("edge-io-0", "edge-io-1"), threads);
    }

    @Test
    void withEpollTheKernelSplitsPackets() throws Exception {
        var segments = new CompletableFuture<Integer>();
        ResponseListener listener =
                response ->
                        segments.complete(
                                ((BaseExchange) response)
                                        .connection()
                                        .config()
                                        .getOption(
                                                QuicChannelOption
                                                        .SEGMENTED_DATAGRAM_PACKET_ALLOCATOR)
                                        .maxNumSegments());
        try (TestServer server = server(1, listener)) {
            assumeTrue(
                    Epoll.isAvailable()
                            && EpollDatagramChannel.isSegmentedDatagramPacketSupported());
            get(server.secure("/"));
            assertThat(segments.get(1, TimeUnit.MINUTES)).isGreaterThan(1);
        }
    }

    @Test
    void aClientThatChangesItsPortKeepsItsConnection() throws Exception {
        try (TestServer server = server(8);
                Router router = new Router(server.server.address());
                Http3RawClient client = Http3RawClient.connect(router.uri(), GROUP)) {
            client.get("/before");
            router.changePort();
            assertThat(client.get("/after")).endsWith("/after");
        }
        assertEquals(1, threads.size());
    }

    /** An event loop reuses encoded headers, so they must not depend on a connection's state. */
    @Test
    void headersEncodedForOneClientCanBeDecodedByAnother() throws Exception {
        try (TestServer server = server(1);
                Http3RawClient first = Http3RawClient.connectWithDynamicTable(server.secure("/"));
                Http3RawClient second = Http3RawClient.connect(server.secure("/"), GROUP)) {
            // This round trip gives the server time to apply the first client's settings.
            first.get("/settings");

            assertThat(first.get("/same")).endsWith("/same");
            assertThat(second.get("/same")).endsWith("/same");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aForgedSenderCannotRedirectADownload() throws Exception {
        try (TestServer server = server(1);
                Router router = new Router(server.server.address());
                Http3RawClient client = Http3RawClient.connect(router.uri(), GROUP)) {
            // A copy can overtake its original, which would make the server reject a new request.
            router.replayFrom(OTHER_IP, () -> server.handler.handled.get() > 0);
            assertThat(client.get("/bytes/300000").length()).isEqualTo(300_000);
            router.assertNoAmplification();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPostFromANewAddressRunsOnlyOnANewConnection() throws Exception {
        List<Long> goAways = new CopyOnWriteArrayList<>();
        try (TestServer server = server(2);
                Router router = new Router(server.server.address())) {
            try (var client = Http3RawClient.connectWatchingGoAway(router.uri(), goAways::add)) {
                client.get("/before");
                router.changeAddress(OTHER_IP);
                CompletableFuture<String> rejected = client.postLater("/remote");

                TestServer.await("the end of the request", rejected::isDone);
                assertThat(rejected).isCompletedExceptionally();
                assertThat(goAways).containsExactly((long) Http3Connection.STREAM_ID_STEP);
                assertThat(server.handler.handled).hasValue(1);
            }
            assertThat(Http3RawClient.post(router.uri().resolve("/remote"), new byte[1]))
                    .startsWith("127.0.0.2:");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPostFromTheOldAddressGetsItsResponseAtTheNewOne() throws Exception {
        var goAway = new CompletableFuture<Long>();
        try (TestServer server = server(1);
                Router router = new Router(server.server.address());
                var client = Http3RawClient.connectWatchingGoAway(router.uri(), goAway::complete)) {
            CompletableFuture<String> running = client.postLater("/held");
            TestServer.await("the POST", () -> server.handler.heldCount() == 1);
            router.changeAddress(OTHER_IP);
            client.request("/after");
            TestServer.await("the GOAWAY", goAway::isDone);

            Channel connection = server.handler.heldConnection();
            DeadlineSweeper sweeper =
                    ((BaseExchange) server.handler.heldExchange())
                            .client
                            .server()
                            .sweeper(connection.eventLoop());
            long laterNanos = System.nanoTime() + 3 * QuicRoute.REORDERING_NANOS;
            connection.eventLoop().submit(() -> sweeper.sweep(laterNanos)).sync();
            server.handler.release();

            assertThat(running.get(1, TimeUnit.MINUTES)).isEqualTo("released");
            assertThat(server.handler.handled).hasValue(1);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aDownloadEndsSoonAndDoesNotFloodANewAddress() throws Exception {
        try (TestServer server = server(1);
                Router router = new Router(server.server.address());
                Http3RawClient client = Http3RawClient.connect(router.uri(), GROUP)) {
            client.getAtOnce("/bytes/1000000000", 1);
            TestServer.await("the download", () -> server.handler.bytesPassed.get() > 100_000);
            router.changeAddress(OTHER_IP);
            client.request("/after");

            TestServer.await("the end", () -> !client.connection.isActive());
            router.assertNoAmplification();
        }
    }

    @Test
    void clientsGetNoRetryUntilHandshakesPileUp() throws Exception {
        try (TestServer server = server(1);
                Router router = new Router(server.server.address())) {
            for (int i = 0; i <= UnprovenClients.SLOTS; i++) {
                get(router.uri());
            }
            assertEquals(0, router.retries.get());

            TestServer.await(
                    "a Retry",
                    () -> {
                        router.toServer(forgedInitial());
                        return router.retries.get() > 0;
                    });
            get(router.uri());
        }
    }

    private static void get(URI uri) throws Exception {
        try (Http3RawClient client = Http3RawClient.connect(uri, GROUP)) {
            assertThat(client.get("/a")).endsWith("/a");
        }
    }

    /**
     * Builds an Initial packet with a type, a version and a destination ID, but no source ID or
     * token.
     */
    private static ByteBuf forgedInitial() {
        ByteBuf packet = Unpooled.buffer().writeByte(0xc0).writeInt(1).writeByte(Long.BYTES);
        return packet.writeLong(ThreadLocalRandom.current().nextLong()).writeZero(1_200);
    }

    /** Acts as a NAT router for its most recent client, and counts Retry packets. */
    private static final class Router implements AutoCloseable {
        private static final int RETRY = 0xf0;

        final AtomicInteger retries = new AtomicInteger();
        private final AtomicInteger otherIpSent = new AtomicInteger();
        private final AtomicInteger otherIpReceived = new AtomicInteger();
        private final EventLoopGroup loop =
                new EventLoops(1, () -> "router", NioIoHandler.newFactory());
        private final InetSocketAddress server;
        private final Channel inside;
        private volatile Channel outside;
        private volatile @Nullable Channel victim;
        private volatile BooleanSupplier isReplaying = () -> false;
        private InetSocketAddress client;

        Router(InetSocketAddress server) {
            this.server = server;
            this.client = server;
            inside =
                    socket(datagram -> {
                        client = datagram.sender();
                        toServer(datagram.content());
                    });
            outside = socket(this::toClient);
        }

        URI uri() {
            int port = ((InetSocketAddress) inside.localAddress()).getPort();
            return URI.create("https://127.0.0.1:" + port);
        }

        void changePort() {
            outside = socket(this::toClient);
        }

        /** Moves to another IP address. Packets to the old one are lost. */
        void changeAddress(InetAddress address) {
            Channel old = outside;
            outside =
                    socket(
                            address,
                            datagram -> {
                                otherIpReceived.addAndGet(datagram.content().readableBytes());
                                toClient(datagram);
                            });
            old.close().syncUninterruptibly();
        }

        /**
         * Repeats datagrams from a victim's address while a condition holds. The victim's packets
         * are passed on to the client, which imitates an attacker who acknowledges packets without
         * seeing them.
         */
        void replayFrom(InetAddress address, BooleanSupplier condition) {
            isReplaying = condition;
            victim =
                    socket(
                            address,
                            datagram -> {
                                otherIpReceived.addAndGet(datagram.content().readableBytes());
                                toClient(datagram);
                            });
        }

        void toServer(ByteBuf packet) {
            send(outside, packet.retainedDuplicate());
            Channel forged = victim;
            if (forged != null && isReplaying.getAsBoolean()) {
                send(forged, packet);
            } else {
                packet.release();
            }
        }

        private void send(Channel from, ByteBuf packet) {
            if (from.localAddress() instanceof InetSocketAddress own
                    && own.getAddress().equals(OTHER_IP)) {
                otherIpSent.addAndGet(packet.readableBytes());
            }
            var _ = from.writeAndFlush(new DatagramPacket(packet, server));
        }

        /** Asserts the limit of RFC 9000 §8, apart from what one forged handshake could draw. */
        void assertNoAmplification() {
            assertThat(otherIpReceived.get())
                    .isLessThanOrEqualTo(3 * (otherIpSent.get() + 1_200) + QuicRoute.CLOSE_BYTES);
        }

        private void toClient(DatagramPacket datagram) {
            ByteBuf packet = datagram.content();
            if (packet.isReadable() && (packet.getByte(0) & RETRY) == RETRY) {
                retries.incrementAndGet();
            }
            var _ = inside.writeAndFlush(new DatagramPacket(packet, client));
        }

        private Channel socket(Consumer<DatagramPacket> receiver) {
            return socket(server.getAddress(), receiver);
        }

        private Channel socket(InetAddress address, Consumer<DatagramPacket> receiver) {
            return new Bootstrap()
                    .group(loop)
                    .channel(NioDatagramChannel.class)
                    .handler(
                            new ChannelInboundHandlerAdapter() {
                                @Override
                                public void channelRead(ChannelHandlerContext ctx, Object message) {
                                    receiver.accept((DatagramPacket) message);
                                }
                            })
                    .bind(address, 0)
                    .syncUninterruptibly()
                    .channel();
        }

        @Override
        public void close() {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}
