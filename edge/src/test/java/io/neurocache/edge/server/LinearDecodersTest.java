package io.neurocache.edge.server;

import static io.neurocache.testing.LinearTime.assertLinear;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SniHandler;
import io.netty.util.ReferenceCountUtil;
import io.neurocache.edge.server.codec.Http1Decoder;
import io.neurocache.edge.testing.TestOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decoders take linear time, even if each byte arrives on its own. */
@Tag("long")
class LinearDecodersTest {
    private static final String HEAD = "POST / HTTP/1.1\r\nHost: example.com\r\n";
    private static final String CHUNKED = HEAD + "Transfer-Encoding: chunked\r\n\r\n";

    private static void feed(ChannelHandler decoder, String input, int bytesPerRead) {
        EmbeddedChannel channel =
                new EmbeddedChannel(
                        decoder,
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext ctx, Object message) {
                                ReferenceCountUtil.release(message);
                            }
                        });
        // Disable leak detection, because its cost would hide the decoder's.
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        byte[] bytes = input.getBytes(ISO_8859_1);
        for (int at = 0; at < bytes.length; at += bytesPerRead) {
            int length = Math.min(bytesPerRead, bytes.length - at);
            channel.pipeline()
                    .fireChannelRead(channel.alloc().buffer(length).writeBytes(bytes, at, length));
        }
        channel.finishAndReleaseAll();
    }

    private static Http1Decoder http1() {
        Http1Decoder.Demand always =
                new Http1Decoder.Demand() {
                    @Override
                    public boolean takeTurn() {
                        return true;
                    }

                    @Override
                    public boolean wantsHead() {
                        return true;
                    }

                    @Override
                    public boolean wantsBody() {
                        return true;
                    }
                };
        return new Http1Decoder(always, TestOptions.LIMITS, false);
    }

    /** The part between the bars is repeated. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /|aaaa| HTTP/1.1\r\n\r\n",
                HEAD + "A: |aaaa|\r\n\r\n",
                HEAD + "Content-Length: 1\r\nA: a|    |a\r\n\r\na",
                CHUNKED + "1;|a|\r\na\r\n0\r\n\r\n",
                CHUNKED + "1|;|\r\na\r\n0\r\n\r\n",
                CHUNKED + "|1\r\na\r\n|0\r\n\r\n",
                CHUNKED + "0\r\nA: |aaaa|\r\n\r\n",
                CHUNKED + "0\r\n|a:\r\n|\r\n",
                CHUNKED + "0\r\nA: a\r\n| a\r\n|\r\n"
            })
    void http1TakesLinearTime(String shape) {
        String[] parts = shape.split("\\|", -1);
        for (int bytesPerRead : new int[] {1, Integer.MAX_VALUE}) {
            assertLinear(
                    bytesPerRead + " bytes per read",
                    8000,
                    count -> parts[0] + parts[1].repeat(count) + parts[2],
                    input -> feed(http1(), input, bytesPerRead));
        }
    }

    @Test
    void aFoldedTrailerIsRejected() {
        assertTrue(lastContent(CHUNKED + "00;a\r\nA: a\r\n b\r\n\r\n").decoderResult().isFailure());
    }

    @Test
    void dataAfterALongChunkLineIsNotATrailer() {
        String body = "02;" + "a".repeat(100) + "\r\n b\r\n0\r\nA: a\r\n\r\n";
        assertEquals("a", lastContent(CHUNKED + body).trailingHeaders().get("A"));
    }

    private static LastHttpContent lastContent(String input) {
        EmbeddedChannel channel = new EmbeddedChannel(http1());
        input.chars().forEach(c -> channel.writeInbound(Unpooled.buffer(1).writeByte(c)));
        Object last = List.copyOf(channel.inboundMessages()).getLast();
        channel.finishAndReleaseAll();
        return (LastHttpContent) last;
    }

    @Test
    void aProxyHeaderTakesLinearTime() {
        assertLinear(
                "PROXY",
                1000,
                options -> {
                    int length = 12 + 4 * options;
                    return "\r\n\r\n\0\r\nQUIT\n!\u0011"
                            + (char) (length >> 8)
                            + (char) (length & 0xff)
                            + "\1".repeat(12)
                            + "\4\0\1\0".repeat(options);
                },
                input -> feed(new HAProxyMessageDecoder(4 << 10), input, 1));
    }

    @Test
    void aClientHelloInTinyRecordsTakesLinearTime() {
        assertLinear(
                "ClientHello",
                2000,
                records -> "\26\3\1\0\4\1\0\77\0" + "\26\3\1\0\1\0".repeat(records),
                input -> feed(new SniHandler((String _) -> null, 16 << 10, 0), input, 6));
    }
}
