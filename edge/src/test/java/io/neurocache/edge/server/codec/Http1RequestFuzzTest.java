package io.neurocache.edge.server.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.neurocache.edge.client.message.RequestWriter;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestCheck;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.edge.testing.Http1Grammar;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.testing.ParserLimits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Decodes everything that a client sends on one connection. Request smuggling needs two parsers
 * that disagree, so each accepted request must agree with the grammar. It must also keep its
 * meaning when it is split across reads, encoded for an origin, or sent over HTTP/2.
 */
@Tag("long")
final class Http1RequestFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(256 << 10, 4 << 10);

    /** Slightly more than the largest head that the decoder accepts. */
    private static final int MAX_CHARS = 42 << 10;

    private record Message(Http1Decoder.Request request, String body, Fields trailers) {}

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String text = FuzzInputs.text(input, MAX_CHARS);
        List<Message> messages = decode(List.of(text));
        LIMITS.check(
                text.length(),
                () ->
                        assertThat(decode(FuzzInputs.reads(text)))
                                .as("in several reads")
                                .isEqualTo(messages));

        Http1Grammar grammar = new Http1Grammar(text);
        for (Message message : messages) {
            RequestHead head = message.request().head();
            assertThat(head.method()).isEqualTo(grammar.readMethod());
            Fields sent = grammar.readFields();
            assertThat(endToEnd(head.fields())).isEqualTo(endToEnd(sent));
            assertThat(message.body()).isEqualTo(grammar.readBody(sent));
        }
        // Encoding may add a few bytes or lines, which a request at the limits has no room for.
        if (!messages.isEmpty() && text.length() < 4 * RequestCheck.MAX_FIELD_LINES) {
            Message last = messages.getLast();
            if (!last.request().head().authority().isEmpty()
                    && last.request().version() == HttpVersion.HTTP_1_1) {
                checkForwarding(last);
                checkAsHttp2(last.request().head());
            }
        }
    }

    private static void checkForwarding(Message message) {
        RequestHead head = message.request().head();
        long length = message.request().bodyLength();
        RequestWriter.check(head, length);
        RequestWriter.checkFields(message.trailers());
        ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
        List<String> writes = new ArrayList<>();
        RequestHead forwarded = head.withFields(endToEnd(head.fields()));
        writes.add(consume(RequestWriter.head(allocator, forwarded, length, true)));
        if (length >= 0) {
            writes.add(message.body());
        } else {
            if (!message.body().isEmpty()) {
                writes.add(consume(RequestWriter.chunkLine(allocator, message.body().length())));
                writes.add(message.body() + consume(RequestWriter.chunkEnd(allocator)));
            }
            writes.add(consume(RequestWriter.lastChunk(allocator, message.trailers())));
        }

        List<Message> atOrigin = decode(writes);
        assertThat(atOrigin).as("requests in %s", writes).hasSize(1);
        RequestHead received = atOrigin.getFirst().request().head();
        assertThat(received.withFields(endToEnd(received.fields()))).isEqualTo(forwarded);
        assertThat(atOrigin.getFirst().body()).isEqualTo(message.body());
    }

    private static void checkAsHttp2(RequestHead head) {
        List<Map.Entry<CharSequence, CharSequence>> section = new ArrayList<>();
        section.add(Map.entry(":method", head.method()));
        section.add(Map.entry(":scheme", head.scheme()));
        section.add(Map.entry(":authority", head.authority()));
        section.add(Map.entry(":path", head.target()));
        endToEnd(head.fields())
                .forEach((name, value) -> section.add(Map.entry(Tokens.lower(name), value)));
        assertThat(new StreamHead(section).check(HttpVersion.HTTP_2, false, TestOptions.LIMITS))
                .isInstanceOfSatisfying(
                        RequestCheck.Accepted.class,
                        accepted ->
                                assertThat(accepted.head().withFields(head.fields()))
                                        .isEqualTo(head));
    }

    private static Fields endToEnd(Fields fields) {
        return HopByHop.endToEnd(fields).without(line -> line.is(FieldKind.FRAMING));
    }

    /** Returns the complete requests, up to the first one that is rejected. */
    private static List<Message> decode(List<String> reads) {
        var allocator = new UnpooledByteBufAllocator(false, true);
        var channel =
                new EmbeddedChannel(new Http1Decoder(new AlwaysReady(), TestOptions.LIMITS, false));
        channel.config().setAllocator(allocator);
        for (String read : reads) {
            channel.writeInbound(
                    allocator.heapBuffer(read.length()).writeBytes(read.getBytes(ISO_8859_1)));
        }
        List<Message> messages = new ArrayList<>();
        Iterator<Object> decoded = channel.inboundMessages().iterator();
        while (decoded.hasNext() && decoded.next() instanceof Http1Decoder.Request request) {
            Message message =
                    request.bodyLength() == 0
                            ? new Message(request, "", Fields.EMPTY)
                            : withBody(request, decoded);
            if (message == null) {
                break;
            }
            messages.add(message);
        }
        channel.finishAndReleaseAll();
        assertThat(allocator.metric().usedHeapMemory()).as("bytes in leaked buffers").isZero();
        return messages;
    }

    /** Returns null if the body is incomplete or malformed. */
    private static @Nullable Message withBody(
            Http1Decoder.Request request, Iterator<Object> decoded) {
        StringBuilder body = new StringBuilder();
        while (decoded.hasNext()) {
            HttpContent content = (HttpContent) decoded.next();
            if (content.decoderResult().isFailure()) {
                return null;
            }
            body.append(content.content().toString(ISO_8859_1));
            if (content instanceof LastHttpContent last) {
                Fields trailers = Fields.copyOf(last.trailingHeaders().iteratorCharSequence());
                return new Message(request, body.toString(), trailers);
            }
        }
        return null;
    }

    private static String consume(ByteBuf bytes) {
        String text = bytes.toString(ISO_8859_1);
        bytes.release();
        return text;
    }

    /** A demand that never applies backpressure to the decoder. */
    private static final class AlwaysReady implements Http1Decoder.Demand {
        @Override
        public boolean wantsHead() {
            return true;
        }

        @Override
        public boolean takeTurn() {
            return true;
        }

        @Override
        public boolean wantsBody() {
            return true;
        }
    }
}
