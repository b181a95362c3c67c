import io.netty.bootstrap.*;
import io.netty.buffer.*;
import io.netty.channel.*;
import io.netty.channel.epoll.*;
import io.netty.handler.codec.http.*;
import io.netty.handler.codec.http2.*;
import io.netty.handler.codec.http3.*;
import io.netty.handler.codec.quic.*;
import io.netty.handler.ssl.*;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.io.File;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A minimal server that measures the cost of Netty alone in the sites.py benchmark. It serves {@code
 * /hit/} from memory and relays other HTTP/1.1 requests to the origin. It has no cache, access log,
 * limits or timeouts.
 *
 * <p>The arguments are the server's port, the origin's port, and the benchmark's working directory.
 */
final class BareNetty {
    /** The headers of a typical cache hit. */
    private static final String HEADERS =
            """
            server: nginx
            date: Thu, 26 Nov 2026 10:00:00 GMT
            content-type: image/jpeg
            last-modified: Thu, 26 Nov 2026 10:00:00 GMT
            etag: "6b0802a0-400"
            expires: Fri, 27 Nov 2026 10:00:00 GMT
            cache-control: max-age=86400
            accept-ranges: bytes
            age: 10
            cache-status: BareNetty; hit; ttl=86390
            content-length: %d""";

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final Map<String, Hit> hits = new HashMap<>();
    private int originPort;

    /** A response. Its headers are stored as alternating names and values. */
    private record Hit(AsciiString[] headers, ByteBuf body) {
        static Hit of(byte[] body) {
            return new Hit(
                    AsciiString.of(HEADERS.formatted(body.length)).split(": |\n", 0),
                    Unpooled.directBuffer(body.length).writeBytes(body).asReadOnly());
        }

        void forEachHeader(BiConsumer<AsciiString, AsciiString> action) {
            for (int i = 0; i < headers.length; i += 2) {
                action.accept(headers[i], headers[i + 1]);
            }
        }
    }

    void main(String[] args) throws Exception {
        int port = Integer.parseInt(args[0]);
        originPort = Integer.parseInt(args[1]);
        for (File file : new File(args[2], "files/hit").listFiles()) {
            hits.put("/hit/" + file.getName(), Hit.of(Files.readAllBytes(file.toPath())));
        }
        var certificate = new File(args[2], "cert.pem");
        var key = new File(args[2], "key.pem");
        bindQuic(port, certificate, key);
        bindTcp(port, certificate, key);
    }

    private void bindTcp(int port, File certificate, File key) throws Exception {
        var alpn =
                new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        "h2",
                        "http/1.1");
        SslContext tls =
                SslContextBuilder.forServer(certificate, key)
                        .sslProvider(SslProvider.OPENSSL_REFCNT)
                        .applicationProtocolConfig(alpn)
                        .build();
        new ServerBootstrap()
                .group(loop)
                .channel(EpollServerSocketChannel.class)
                .childHandler(
                        onInit(p -> p.addLast(tls.newHandler(p.channel().alloc()), new Alpn())))
                .bind(port)
                .sync();
    }

    private void bindQuic(int port, File certificate, File key) throws Exception {
        ChannelHandler streams = onInit(p -> p.addLast(new Http3Requests()));
        ChannelHandler codec =
                Http3.newQuicServerCodecBuilder()
                        .sslContext(
                                QuicSslContextBuilder.forServer(key, null, certificate)
                                        .applicationProtocols("h3")
                                        .build())
                        .maxIdleTimeout(30, TimeUnit.SECONDS)
                        .initialMaxData(4 << 20)
                        .initialMaxStreamDataBidirectionalRemote(256 << 10)
                        .initialMaxStreamsBidirectional(100)
                        .maxSendUdpPayloadSize(1232)
                        .option(
                                QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                                EpollQuicUtils.newSegmentedAllocator(53))
                        .handler(onInit(p -> p.addLast(new Http3ServerConnectionHandler(streams))))
                        .build();
        new Bootstrap()
                .group(loop)
                .channel(EpollDatagramChannel.class)
                .option(ChannelOption.SO_RCVBUF, 2 << 20)
                .handler(codec)
                .bind(port)
                .sync();
    }

    private static ChannelHandler onInit(Consumer<ChannelPipeline> action) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                action.accept(channel.pipeline());
            }
        };
    }

    private final class Alpn extends ApplicationProtocolNegotiationHandler {
        Alpn() {
            super("http/1.1");
        }

        @Override
        protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
            if (protocol.equals("h2")) {
                ctx.pipeline().addLast(new Http2Requests().codec);
            } else {
                ctx.pipeline().addLast(new HttpServerCodec(), new Http1Requests());
            }
        }
    }

    private final class Http1Requests extends ChannelInboundHandlerAdapter {
        /** This client's connection to the origin, or null if it has requested only hits. */
        private ChannelFuture origin;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof HttpRequest request && origin == null) {
                Hit hit = hits.get(request.uri());
                if (hit == null) {
                    origin = connect(ctx.channel());
                } else {
                    var response =
                            new DefaultFullHttpResponse(
                                    HttpVersion.HTTP_1_1,
                                    HttpResponseStatus.OK,
                                    hit.body.retainedDuplicate());
                    hit.forEachHeader(response.headers()::add);
                    ctx.writeAndFlush(response, ctx.voidPromise());
                }
            }
            if (origin == null) {
                ReferenceCountUtil.release(message);
            } else {
                origin.addListener(_ -> origin.channel().write(message));
            }
        }

        private ChannelFuture connect(Channel client) {
            client.closeFuture().addListener(_ -> origin.channel().close());
            var codec = new HttpClientCodec(4096, 8192, 64 << 10);
            return new Bootstrap()
                    .group(loop)
                    .channel(EpollSocketChannel.class)
                    .handler(onInit(p -> p.addLast(codec, new Relay(client))))
                    .connect("127.0.0.1", originPort);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            if (origin != null) {
                origin.addListener(_ -> origin.channel().flush());
            }
        }
    }

    private static final class Relay extends ChannelInboundHandlerAdapter {
        private final Channel client;

        Relay(Channel client) {
            this.client = client;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            client.write(message, client.voidPromise());
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            client.flush();
        }
    }

    private final class Http2Requests extends Http2FrameAdapter {
        final Http2ConnectionHandler codec;

        Http2Requests() {
            var connection = new DefaultHttp2Connection(true);
            var scheduler = new UniformStreamByteDistributor(connection);
            scheduler.minAllocationChunk(16 << 10);
            connection
                    .remote()
                    .flowController(new DefaultHttp2RemoteFlowController(connection, scheduler));
            codec =
                    new Http2ConnectionHandlerBuilder()
                            .connection(connection)
                            .frameListener(this)
                            .build();
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int id,
                Http2Headers request,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean end) {
            Hit hit = hits.get(request.path().toString());
            AsciiString status = HttpResponseStatus.OK.codeAsText();
            var headers = ReadOnlyHttp2Headers.serverHeaders(false, status, hit.headers);
            Http2ConnectionEncoder encoder = codec.encoder();
            encoder.writeHeaders(ctx, id, headers, 0, false, ctx.newPromise());
            encoder.writeData(ctx, id, hit.body.retainedDuplicate(), 0, true, ctx.newPromise());
        }
    }

    private final class Http3Requests extends Http3RequestStreamInboundHandler {
        private Hit hit;

        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3HeadersFrame request) {
            hit = hits.get(request.headers().path().toString());
        }

        @Override
        protected void channelRead(ChannelHandlerContext ctx, Http3DataFrame frame) {
            frame.release();
        }

        @Override
        protected void channelInputClosed(ChannelHandlerContext ctx) {
            var headers = new DefaultHttp3Headers(false).status(HttpResponseStatus.OK.codeAsText());
            hit.forEachHeader(headers::add);
            ctx.write(new DefaultHttp3HeadersFrame(headers));
            ctx.write(new DefaultHttp3DataFrame(hit.body.retainedDuplicate()))
                    .addListener(QuicStreamChannel.SHUTDOWN_OUTPUT);
        }
    }
}
