package io.neurocache.edge.workarounds;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shows behavior of Netty's HTTP/1.1 decoders, in their strictest configuration, that we work
 * around. A failure after an upgrade means that a workaround may no longer be needed;
 * docs/internals/workarounds.md names it.
 */
class NettyHttp1Test {
    private final HttpDecoderConfig strict =
            new HttpDecoderConfig()
                    .setAllowDuplicateContentLengths(false)
                    .setStrictLineParsing(true)
                    .setUseRfc9112TransferEncoding(true)
                    .setValidateHeaders(true);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @AfterEach
    void release() {
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 +200 OK", "HTTP/7.3 200 OK"})
    void acceptsAnInvalidStatusLine(String line) {
        assertThat(response(line + "\r\n\r\n").status().code()).isEqualTo(200);
    }

    @Test
    void ignoresTextBetweenAFieldNameAndItsColon() {
        HttpResponse response = response("HTTP/1.1 200 OK\r\nContent-Length x: 5\r\n\r\n");
        assertThat(response.headers().get("Content-Length")).isEqualTo("5");
    }

    @Test
    void treatsTunnelDataAsA101Body() {
        response("HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\ntunnel");
        assertThat(channel.inboundMessages())
                .first()
                .isInstanceOfSatisfying(
                        HttpContent.class,
                        body -> assertThat(body.content().toString(US_ASCII)).isEqualTo("tunnel"));
    }

    @Test
    void acceptsAnyNumberOfFoldedLines() {
        HttpResponse response =
                response("HTTP/1.1 200 OK\r\nA: b\r\n" + " c\r\n".repeat(1_500) + "\r\n");
        assertThat(response.headers().get("A")).isEqualTo("b" + " c".repeat(1_500));
    }

    @Test
    void acceptsAnyNumberOfTrailerFields() {
        channel.pipeline().addLast(new HttpRequestDecoder(strict));
        receive(
                "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n"
                        + "a:b\r\n".repeat(1_500)
                        + "\r\n");
        assertThat(channel.inboundMessages())
                .last()
                .isInstanceOfSatisfying(
                        LastHttpContent.class,
                        end -> assertThat(end.trailingHeaders().size()).isEqualTo(1_500));
    }

    @Test
    void rescansAnIncompleteLineAfterEachRead() {
        channel.pipeline().addLast(new HttpRequestDecoder(strict));
        receive("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n");
        List<Integer> searchedBytes = new ArrayList<>();
        ByteBuf input =
                new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 64, 64) {
                    @Override
                    public int indexOf(int from, int to, byte value) {
                        searchedBytes.add(to - from);
                        return super.indexOf(from, to, value);
                    }
                };

        channel.writeInbound(input.writeBytes("1;a".getBytes(US_ASCII)));
        receive("b");
        receive("c");

        assertThat(searchedBytes).containsExactly(3, 4, 5);
    }

    /** Decodes a response head, which must be accepted. */
    private HttpResponse response(String text) {
        channel.pipeline().addLast(new HttpResponseDecoder(strict));
        receive(text);
        HttpResponse response = channel.readInbound();
        assertThat(response.decoderResult().cause()).isNull();
        return response;
    }

    private void receive(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
    }
}
