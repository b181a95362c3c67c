package io.neurocache.neurod.demo;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3FrameToHttpObjectCodec;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends one GET request over HTTP/3, for machines whose curl does not support it. Prints the
 * response header to stderr and the body to stdout. Exits with 0 after a response of any status, 1
 * if there was none, and 2 for invalid usage.
 *
 * <p>Accepts any certificate, because a development edge signs its own, and therefore connects to
 * loopback addresses only. The caller's thread blocks; one event loop does the work.
 */
public final class Http3Get {
    private static final String USAGE = "usage: Http3Get https://127.0.0.1:PORT/PATH";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int WINDOW_BYTES = 4 * 1024 * 1024;

    private static final int MAX_BODY_BYTES = 64 << 20;

    /** A response: its status line and header fields, one per line, and its body. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Response(String head, byte[] body) {}

    private Http3Get() {}

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 1) {
            System.err.println(USAGE);
            System.exit(2);
        }
        try {
            Response response = get(new URI(args[0]));
            System.err.print(response.head());
            System.out.write(response.body());
            System.out.flush();
        } catch (URISyntaxException | IllegalArgumentException e) {
            System.err.println("http3: " + e.getMessage() + "\n" + USAGE);
            System.exit(2);
        } catch (IOException e) {
            System.err.println("http3: " + e.getMessage());
            System.exit(1);
        }
    }

    /**
     * Fetches a URL.
     *
     * @throws IllegalArgumentException if it is not an https URL with a loopback address and a port
     * @throws IOException if connecting takes more than three seconds or the response more than ten
     */
    static Response get(URI uri) throws IOException, InterruptedException {
        InetSocketAddress edge = loopback(uri);
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        Deque<Channel> open = new ArrayDeque<>();
        try {
            Bootstrap datagrams = new Bootstrap().group(group).channel(NioDatagramChannel.class);
            open.push(
                    datagrams.handler(quic(uri.getHost(), uri.getPort())).bind(0).sync().channel());
            QuicChannel connection =
                    await(
                            QuicChannel.newBootstrap(open.getFirst())
                                    .handler(new Http3ClientConnectionHandler())
                                    .remoteAddress(edge)
                                    .connect());
            open.push(connection);
            Receiver receiver = new Receiver();
            Channel stream =
                    await(
                            Http3.newRequestStream(
                                    connection, new Http3FrameToHttpObjectCodec(false)));
            stream.pipeline().addLast(new HttpObjectAggregator(MAX_BODY_BYTES), receiver);
            var _ = stream.writeAndFlush(request(uri));
            return receiver.result.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException("HTTP/3 from " + edge + " failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException("timeout waiting for an HTTP/3 response from " + edge, e);
        } finally {
            // An event loop that shuts down may not free the buffers of an open socket.
            for (Channel each : open) {
                each.close().await(1, TimeUnit.SECONDS);
            }
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(2, TimeUnit.SECONDS);
        }
    }

    private static final class Receiver extends SimpleChannelInboundHandler<FullHttpResponse> {
        final CompletableFuture<Response> result = new CompletableFuture<>();

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, FullHttpResponse response) {
            StringBuilder head = new StringBuilder("HTTP/3 " + response.status().code() + "\n");
            for (Map.Entry<String, String> field : response.headers()) {
                head.append(field.getKey() + ": " + field.getValue() + "\n");
            }
            result.complete(
                    new Response(head.toString(), ByteBufUtil.getBytes(response.content())));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            result.completeExceptionally(cause);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            result.completeExceptionally(new IOException("the stream was closed early"));
        }
    }

    private static InetSocketAddress loopback(URI uri) throws IOException {
        if (!"https".equals(uri.getScheme()) || uri.getHost() == null || uri.getPort() < 1) {
            throw new IllegalArgumentException("expected an https URL with a port: " + uri);
        }
        InetAddress address = InetAddress.getByName(uri.getHost());
        if (!address.isLoopbackAddress()) {
            throw new IllegalArgumentException(
                    "only loopback addresses are allowed, because certificates are not verified: "
                            + uri.getHost());
        }
        return new InetSocketAddress(address, uri.getPort());
    }

    private static ChannelHandler quic(String host, int port) {
        QuicSslContext tls =
                QuicSslContextBuilder.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .applicationProtocols(Http3.supportedApplicationProtocols())
                        .build();
        // Only an engine that knows the host sends SNI; sslContext(tls) would not.
        return Http3.newQuicClientCodecBuilder()
                .sslEngineProvider(channel -> tls.newEngine(channel.alloc(), host, port))
                .maxIdleTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .initialMaxData(WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(WINDOW_BYTES)
                .build();
    }

    private static FullHttpRequest request(URI uri) {
        var request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, uri.toString());
        request.headers().set("user-agent", "neurocache-http3-get");
        return request;
    }

    private static <T> T await(Future<T> future)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(CONNECT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }
}
