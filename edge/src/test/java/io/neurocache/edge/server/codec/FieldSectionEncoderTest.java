package io.neurocache.edge.server.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.server.codec.FieldSectionEncoder.Head;
import org.junit.jupiter.api.Test;

class FieldSectionEncoderTest {
    private static Head head(int status, String cookie, String stored) {
        return FieldSectionEncoder.ofThisLoop()
                .head(
                        status,
                        Fields.of("Set-Cookie", cookie),
                        Unpooled.wrappedBuffer(stored.getBytes(US_ASCII)));
    }

    @Test
    void identicalHitsAreEncodedOnce() {
        assertThat(head(200, "a", "ETag: 1\r\n")).isSameAs(head(200, "a", "ETag: 1\r\n"));
    }

    @Test
    void differentResponsesAreEncodedSeparately() {
        assertThat(head(200, "a", "ETag: 1\r\n")).isNotSameAs(head(404, "a", "ETag: 1\r\n"));
        assertThat(head(200, "a", "ETag: 1\r\n")).isNotSameAs(head(200, "b", "ETag: 1\r\n"));
        // These two values have the same hash code.
        assertThat(head(200, "a", "ETag: Aa\r\n")).isNotSameAs(head(200, "a", "ETag: BB\r\n"));
    }

    @Test
    void largeAndUncachedHeadersAreNotKept() {
        String large = "a".repeat(2000);
        assertThat(head(200, large, "ETag: 1\r\n")).isNotSameAs(head(200, large, "ETag: 1\r\n"));
        assertThat(head(200, "a", "")).isNotSameAs(head(200, "a", ""));
    }
}
