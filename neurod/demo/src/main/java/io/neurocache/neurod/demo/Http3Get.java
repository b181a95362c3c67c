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
 * A command-line tool that sends one GET request over HTTP/3, for machines where curl lacks HTTP/3
 * support. It prints the response as {@code curl -i} does. The exit code is 0 if any response
 * arrived, 1 if the request failed, and 2 for invalid usage.
 *
 * <p>The tool accepts any certificate because development nodes sign their own certificates. To
 * make that safe, it connects only to loopback addresses. The calling thread blocks while a single
 * event loop performs the I/O.
 */
public final class Http3Get {
    private static final String USAGE = "usage: Http3Get https://127.0.0.1:PORT/PATH";

    /**
     * The time allowed for each step. It is generous because the handshake includes loading the
     * QUIC classes, which is slow on a busy machine.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int WINDOW_BYTES = 4 * 1024 * 1024;

    private static final int MAX_BODY_BYTES = 64 << 20;

    /**
     * A complete response. The {@code head} string contains the status line followed by one header
     * per line.
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared for equality.
    record Response(String head, byte[] body) {}

    private Http3Get() {}

    /**
     * Fetches the URL given as the only argument.
     *
     * @throws InterruptedException if the thread is interrupted while waiting for the response
     */
    public static void main(String[] args) throws InterruptedException {
        if (args.length != 1) {
            System.err.println(USAGE);
            System.exit(2);
        }
        try {
            Response response = get(new URI(args[0]), TIMEOUT);
            System.out.println(response.head());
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
     * Fetches a URL and returns the complete response.
     *
     * @throws IllegalArgumentException if the URL is not an https URL with a loopback host and an
     *     explicit port
     * @throws IOException if the request fails, or if connecting or receiving the response takes
     *     longer than {@code timeout}
     */
    static Response get(URI uri, Duration timeout) throws IOException, InterruptedException {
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
                                    .connect(),
                            timeout);
            open.push(connection);
            Receiver receiver = new Receiver();
            Channel stream =
                    await(
                            Http3.newRequestStream(
                                    connection, new Http3FrameToHttpObjectCodec(false)),
                            timeout);
            stream.pipeline().addLast(new HttpObjectAggregator(MAX_BODY_BYTES), receiver);
            var _ = stream.writeAndFlush(request(uri));
            return receiver.result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException("HTTP/3 from " + edge + " failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException("timed out waiting for an HTTP/3 response from " + edge, e);
        } finally {
            // Close the channels first, because shutting down the event loop might not free an open
            // socket's buffers.
            for (Channel each : open) {
                each.close().await(1, TimeUnit.SECONDS);
            }
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(2, TimeUnit.SECONDS);
        }
    }

    /** Completes a future with the response, or with the error that ended the stream. */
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
                    "only loopback addresses are allowed because certificates are not verified: "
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
        // Create the engine with the host name so that it sends SNI. Calling sslContext(tls) would
        // omit SNI.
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

    private static <T> T await(Future<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
