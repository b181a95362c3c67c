package io.neurocache.edge.cache.upstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.base.Sha256;
import io.neurocache.edge.client.pool.RecordingListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.ResponseHead;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests how a recipient verifies Repr-Digest (RFC 9530 §3). */
class DigestVerifierTest {
    private static final String BODY = "the body";
    private static final ReprDigest DIGEST = digest(BODY);
    private static final Fields RIGHT = Fields.of(ReprDigest.NAME, fieldValue(DIGEST));
    private static final Fields WRONG =
            Fields.of(ReprDigest.NAME, fieldValue(digest("another body")));

    private final RecordingListener received = new RecordingListener();

    private static ByteBuf buffer(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
    }

    static ReprDigest digest(String text) {
        return ReprDigest.ofSha256(
                Sha256.newDigest().digest(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    private void receive(String method, int status, Fields head, Fields trailers) {
        DigestVerifier verified = new DigestVerifier(method, "peer:1", received);
        verified.head(new ResponseHead(status, head), BODY.length());
        verified.data(buffer("the "));
        // A composite buffer whose first part is half read.
        ByteBuf parts = Unpooled.wrappedBuffer(buffer("xxbo"), buffer("dy"));
        verified.data(parts.skipBytes(2));
        verified.end(trailers);
    }

    private void assertRejected() {
        assertNull(received.trailers);
        assertEquals("the bod", received.text(), "a client must notice that the body is short");
        assertEquals("the body does not match its digest", received.detail());
    }

    /**
     * The second peer's copy matches its own checksum, but differs from the copy that the first
     * peer started to send.
     */
    @Test
    void verifiesAResumedBodyAgainstTheFirstChecksum() {
        LongAdder mismatches = new LongAdder();
        DigestVerifier verified = new DigestVerifier("GET", "peer:1", received);
        verified.expectFromPeer(checksum(BODY), mismatches);
        verified.head(new ResponseHead(200, Fields.EMPTY), BODY.length());
        verified.data(buffer("the "));
        verified.expectFromPeer(checksum("the lady"), mismatches);
        verified.data(buffer("lady"));
        verified.end(Fields.EMPTY);

        assertEquals("the lad", received.text());
        assertEquals("the body does not match its checksum", received.detail());
        assertEquals(1, mismatches.sum());
    }

    private static OptionalInt checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return OptionalInt.of((int) crc.getValue());
    }

    @Test
    void acceptsTheCorrectDigest() {
        receive("GET", 200, RIGHT, Fields.EMPTY);
        assertNotNull(received.trailers, received.detail());
        assertEquals(BODY, received.text());
    }

    @Test
    void rejectsAWrongDigestInTheHeaders() {
        receive("GET", 200, WRONG, Fields.EMPTY);
        assertRejected();
    }

    @Test
    void rejectsAWrongDigestInTheTrailers() {
        receive("GET", 200, RIGHT, WRONG);
        assertRejected();
    }

    @Test
    void acceptsABodyWithoutADigest() {
        receive("GET", 200, Fields.EMPTY, Fields.EMPTY);
        assertNotNull(received.trailers);
    }

    @Test
    void checksAnnouncedTrailers() {
        receive("GET", 200, Fields.of("Trailer", "x, repr-digest"), WRONG);
        assertRejected();
    }

    @Test
    void doesNotCheckPartialResponses() {
        receive("GET", 206, WRONG, Fields.EMPTY);
        assertNotNull(received.trailers);
    }

    static String fieldValue(ReprDigest digest) {
        return "sha-256=:" + digest.base64() + ":";
    }
}
