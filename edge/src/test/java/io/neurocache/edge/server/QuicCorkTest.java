package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamFrame;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the held start of a response is sent, in virtual time. */
class QuicCorkTest {
    private final EmbeddedChannel stream = new EmbeddedChannel();

    @BeforeEach
    void cork() {
        stream.freezeTime();
        stream.pipeline().addFirst(new QuicCork());
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(stream.pipeline().get(QuicCork.class)).isNull();
        assertThat(stream.runScheduledPendingTasks()).isEqualTo(-1);
        assertThat(stream.finishAndReleaseAll()).isFalse();
    }

    @Test
    void aSmallResponseIsOneWrite() {
        ChannelFuture head = stream.writeAndFlush(bytes("head "));
        stream.writeOutbound(new DefaultQuicStreamFrame(bytes("trailers"), true));
        assertSent("head trailers", true);
        assertThat(head.isSuccess()).isTrue();
    }

    @Test
    void aLargeResponseIsNotHeld() {
        String body = "x".repeat(QuicCork.MAX_BYTES);
        stream.writeOutbound(bytes("head "), bytes(body));
        assertSent("head " + body, false);
    }

    @Test
    void headersDoNotWaitForASlowBody() {
        assertThat(stream.writeOutbound(bytes("head"))).isFalse();
        stream.advanceTimeBy(QuicCork.MAX_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        stream.runPendingTasks();
        assertSent("head", false);
    }

    @Test
    void closingTheStreamFailsTheHeldWrites() {
        ByteBuf head = bytes("head");
        ChannelFuture written = stream.writeAndFlush(head);
        stream.close().syncUninterruptibly();
        assertThat(written.cause()).isInstanceOf(ClosedChannelException.class);
        assertThat(head.refCnt()).isZero();
    }

    private void assertSent(String text, boolean hasFin) {
        QuicStreamFrame frame = stream.readOutbound();
        assertThat(frame.content().toString(StandardCharsets.US_ASCII)).isEqualTo(text);
        assertThat(frame.hasFin()).isEqualTo(hasFin);
        frame.release();
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
    }
}
