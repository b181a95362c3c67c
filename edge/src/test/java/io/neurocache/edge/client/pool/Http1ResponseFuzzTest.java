package io.neurocache.edge.client.pool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.http.rules.SurrogateControl;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.testing.FuzzInputs;
import io.neurocache.edge.testing.Http1Grammar;
import io.neurocache.testing.ParserLimits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Decodes what an origin sends in response to one request before it closes the connection. A
 * response that is accepted may be cached for everyone, so it must agree with the grammar, and keep
 * its meaning when it is split across reads or stored.
 */
@Tag("long")
final class Http1ResponseFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(256 << 10, 4 << 10);
    private static final int MAX_CHARS = 64 << 10;
    private static final ResponseTimes TIMES =
            new ResponseTimes(1_767_225_600_000L, 1_767_225_601_000L);

    private record Message(ResponseHead head, String body, Fields trailers) {}

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String text = FuzzInputs.text(input, MAX_CHARS);
        check("GET", text);
        check("HEAD", text);
    }

    private static void check(String method, String text) throws Exception {
        var whole = new ResponseDecoder(_ -> true);
        List<Message> messages = decode(whole, method, List.of(text));
        LIMITS.check(
                text.length(),
                () ->
                        assertThat(
                                        decode(
                                                new ResponseDecoder(_ -> true),
                                                method,
                                                FuzzInputs.reads(text)))
                                .as("in several reads")
                                .isEqualTo(messages));

        Http1Grammar grammar = new Http1Grammar(text);
        for (Message message : messages) {
            ResponseHead head = message.head();
            int status = grammar.readStatus();
            Fields sent = grammar.readFields();
            assertThat(message.trailers().findName(line -> !line.hasValidValue())).isNull();
            assertThat(head.status()).isEqualTo(status);
            assertThat(withoutFraming(head.fields())).isEqualTo(withoutFraming(sent));
            boolean hasBody =
                    method.equals("GET") && status >= 200 && status != 204 && status != 304;
            assertThat(message.body()).isEqualTo(hasBody ? grammar.readBody(sent) : "");
            if (hasBody) {
                assertThat(ResponseFraming.bodyLength(method, head))
                        .isIn(-1L, (long) message.body().length());
                checkStoring(head);
            }
        }
        if (grammar.hasBareLineFeed()) {
            assertThat(whole.mayDecodeAnother()).as("reusable after a bare line feed").isFalse();
        }
    }

    /** Netty may rewrite these fields, and leaves the space of an empty folded line in a value. */
    private static Fields withoutFraming(Fields fields) {
        return fields.without(
                        line -> line.isNamed("Content-Length") || line.isNamed("Transfer-Encoding"))
                .map((_, value) -> value.trim());
    }

    private static void checkStoring(ResponseHead head) {
        Freshness freshness = Freshness.of(head, TIMES, StorePolicy.DEFAULT);
        assertThat(freshness.freshnessLifetimeMillis()).isNotNegative();
        assertThat(freshness.correctedInitialAgeMillis()).isNotNegative();
        StoredHead stored =
                StoredHead.of(
                        StoredHead.encode(
                                StoredHead.Provenance.ORIGIN,
                                1,
                                head.status(),
                                freshness,
                                SharingTerms.UNRESTRICTED,
                                1,
                                head.fields(),
                                CompressedCopies.NONE,
                                new long[0]));
        Fields expected = CacheTag.withoutLongLists(head.fields());
        String moved = SurrogateControl.NAME;
        assertThat(stored.status()).isEqualTo(head.status());
        assertThat(stored.fields().first(moved)).isEqualTo(expected.combined(moved));
        assertThat(stored.fields().without(line -> line.isNamed(moved)))
                .isEqualTo(expected.without(line -> line.isNamed(moved)));
        assertThat(stored.freshness()).isEqualTo(freshness);
    }

    /**
     * Returns the interim responses and the final one, up to the first that is incomplete or
     * invalid.
     */
    private static List<Message> decode(
            ResponseDecoder decoder, String method, List<String> reads) {
        var allocator = new UnpooledByteBufAllocator(false, true);

        decoder.expect(method);
        var channel = new EmbeddedChannel(decoder);
        channel.config().setAllocator(allocator);
        try {
            for (String read : reads) {
                channel.writeInbound(
                        allocator.heapBuffer(read.length()).writeBytes(read.getBytes(ISO_8859_1)));
            }
        } catch (TooLongHttpHeaderException rejected) {
            // The connection fails the response, and reads no further.
            assertThat(rejected).hasMessageEndingWith("header lines");
        }
        channel.finish();
        List<Message> messages = new ArrayList<>();
        Iterator<Object> decoded = channel.inboundMessages().iterator();
        while (decoded.hasNext()
                && (messages.isEmpty() || messages.getLast().head().status() < 200)) {
            Message message = next(decoded);
            if (message == null) {
                break;
            }
            messages.add(message);
        }
        channel.releaseInbound();
        assertThat(allocator.metric().usedHeapMemory()).as("bytes in leaked buffers").isZero();
        return messages;
    }

    /** Checks a response as {@link OriginConnection} does. Returns null if that would fail. */
    private static @Nullable Message next(Iterator<Object> decoded) {
        HttpResponse response = (HttpResponse) decoded.next();
        HttpVersion version =
                response.protocolVersion().minorVersion() == 0
                        ? HttpVersion.HTTP_1_0
                        : HttpVersion.HTTP_1_1;
        Fields fields = Fields.copyOf(response.headers().iteratorCharSequence());
        if (response.decoderResult().isFailure()
                || !(ResponseCheck.check(version, response.status().code(), fields)
                        instanceof ResponseCheck.Accepted(ResponseHead head))) {
            return null;
        }
        StringBuilder body = new StringBuilder();
        while (decoded.hasNext()) {
            HttpContent content = (HttpContent) decoded.next();
            if (content.decoderResult().isFailure()) {
                return null;
            }
            body.append(content.content().toString(ISO_8859_1));
            if (content instanceof LastHttpContent last) {
                Fields trailers = Fields.copyOf(last.trailingHeaders().iteratorCharSequence());
                return new Message(head, body.toString(), trailers);
            }
        }
        return null;
    }
}
