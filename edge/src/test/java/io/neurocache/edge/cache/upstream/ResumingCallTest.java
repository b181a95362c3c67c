package io.neurocache.edge.cache.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.pool.FakeUpstream;
import io.neurocache.edge.client.pool.FakeUpstream.Behavior;
import io.neurocache.edge.client.pool.FakeUpstream.Spec;
import io.neurocache.edge.client.pool.PeerRig;
import io.neurocache.edge.client.pool.RecordingListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests the possible orderings of events, without using sockets. */
class ResumingCallTest {
    private static final String BODY = "0123456789";
    private static final Fields TAG = Fields.of("ETag", "\"v1\"");

    private final Queue<Runnable> steps = new ArrayDeque<>();
    private final List<FakeUpstream> sources = new ArrayList<>();
    private final RecordingListener received = new RecordingListener();

    private FakeUpstream source(Spec spec) {
        return source(spec, BODY, TAG);
    }

    private FakeUpstream source(Spec spec, String body, Fields marks) {
        FakeUpstream made =
                new FakeUpstream(spec, body.getBytes(StandardCharsets.ISO_8859_1), marks, steps);
        sources.add(made);
        return made;
    }

    private OriginCall start(String... fields) {
        RequestHead request = PeerRig.get("/a", fields);
        return ResumingCall.start(List.copyOf(sources), request, received);
    }

    private void run() {
        for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
            step.run();
        }
    }

    private void assertWhole() {
        assertEquals(BODY, received.text(), received.detail());
        assertNotNull(received.trailers, received.detail());
    }

    private static String range(FakeUpstream upstream) {
        return String.valueOf(upstream.requests.getFirst().fields().first("Range"));
    }

    @Test
    void worksWithASingleUpstream() {
        source(Spec.honest("a"));
        FakeUpstream unused = source(Spec.honest("b"));
        start();
        run();
        assertWhole();
        assertEquals(10, received.bodyLength);
        assertTrue(unused.requests.isEmpty());
    }

    @Test
    void retriesAfterAFailureBeforeTheHeaders() {
        source(Spec.of("a", Behavior.DEAD));
        FakeUpstream empty = source(Spec.of("b", Behavior.EMPTY_HANDED));
        FakeUpstream last = source(Spec.honest("c"));
        start("If-None-Match", "\"v0\"");
        run();
        assertWhole();
        assertEquals(1, empty.cancelled);
        assertEquals("\"v0\"", last.requests.getFirst().fields().first("If-None-Match"));
    }

    @Test
    void reportsTheLastFailureIfAllUpstreamsFail() {
        source(Spec.of("a", Behavior.DEAD));
        source(Spec.of("b", Behavior.EMPTY_HANDED));
        start();
        run();
        assertNull(received.head);
        assertEquals("the upstream could not supply the object: status 404", received.detail());
    }

    @Test
    void resumesAtTheByteWhereTheLastUpstreamFailed() {
        source(Spec.failingUpstreams("a", 4));
        FakeUpstream second = source(Spec.failingUpstreams("b", 1));
        FakeUpstream third = source(Spec.honest("c"));
        start("If-None-Match", "\"v0\"");
        run();
        assertWhole();
        assertEquals("bytes=4-", range(second));
        assertEquals("bytes=5-", range(third));
        assertNull(third.requests.getFirst().fields().first("If-None-Match"));
    }

    @Test
    void aPrivateResponseDoesNotContinueASharedOne() {
        source(Spec.failingUpstreams("a", 4));
        source(
                Spec.honest("b"),
                "for alice!",
                Fields.of("ETag", "\"v1\"", "Cache-Control", "private"));
        source(Spec.honest("c"));
        start();
        run();
        assertWhole();
    }

    @Test
    void retriesAfterAFailureBeforeTheBody() {
        source(Spec.failingUpstreams("a", 0));
        FakeUpstream second = source(Spec.honest("b"));
        start();
        run();
        assertWhole();
        assertEquals("null", range(second));
    }

    @Test
    void ignoresAFailureAfterTheLastByte() {
        source(Spec.failingUpstreams("a", 10));
        FakeUpstream unused = source(Spec.honest("b"));
        start();
        run();
        assertWhole();
        assertTrue(unused.requests.isEmpty());
    }

    @Test
    void resumesABodyOfUnknownLength() {
        source(Spec.failingUpstreams("a", 4).withoutLength());
        source(Spec.failingUpstreams("b", 3));
        source(Spec.honest("c"));
        start();
        run();
        assertWhole();
        assertEquals(-1, received.bodyLength);
    }

    @Test
    void resumesARange() {
        source(Spec.failingUpstreams("a", 2));
        FakeUpstream second = source(Spec.honest("b"));
        start("Range", "bytes=3-7");
        run();
        assertEquals("34567", received.text());
        assertEquals(206, received.status());
        assertNotNull(received.trailers);
        assertEquals("bytes=5-7", range(second));
    }

    @Test
    void doesNotResumeWithAnotherEntityTag() {
        source(Spec.failingUpstreams("a", 4));
        FakeUpstream other = source(Spec.honest("b"), "abcdefghij", Fields.of("ETag", "\"v2\""));
        source(Spec.honest("c"));
        start();
        run();
        assertWhole();
        assertEquals(1, other.cancelled);
    }

    /** Some servers compress only full responses, but use the same entity tag for ranges. */
    @Test
    void doesNotResumeWithAnotherContentCoding() {
        Fields gzip = TAG.toBuilder().add("Content-Encoding", "gzip").build();
        source(Spec.failingUpstreams("a", 4).withoutLength(), BODY, gzip);
        source(Spec.honest("b"), "not compressed", TAG);
        source(Spec.honest("c"), BODY, gzip);
        start();
        run();
        assertWhole();
    }

    @Test
    void doesNotResumeWithAWeakEntityTag() {
        source(Spec.failingUpstreams("a", 4), BODY, Fields.of("ETag", "W/\"v1\""));
        FakeUpstream unused = source(Spec.honest("b"), BODY, Fields.of("ETag", "W/\"v1\""));
        start();
        run();
        assertEquals(Kind.TRUNCATED, failureKind());
        assertTrue(unused.requests.isEmpty());
    }

    @Test
    void resumesAFileWithoutAStrongTagByComparingItsBytes() {
        Fields script = Fields.of("Content-Type", "text/javascript", "ETag", "W/\"v1\"");
        source(Spec.failingUpstreams("a", 4), BODY, script);
        source(Spec.honest("changed"), "012defghij", script);
        source(Spec.honest("longer"), "0123efghijk", script);
        Map.of(
                        "Content-Type",
                        "text/html",
                        "Content-Encoding",
                        "gzip",
                        "ETag",
                        "W/\"v0\"",
                        "Last-Modified",
                        "Thu, 01 Jan 2026 00:00:00 GMT")
                .forEach((name, value) ->
                        source(
                                Spec.honest(name),
                                "0123efghij",
                                script.toBuilder().set(name, value).build()));
        FakeUpstream same = source(Spec.honest("same"), BODY, script);
        ResumingCall.start(List.copyOf(sources), PeerRig.get("/app.js?v=1"), received);
        run();
        assertWhole();
        assertNull(same.requests.getFirst().fields().first("Range"));
    }

    @Test
    void resumesWithTheSameDigest() {

        Fields marks =
                Fields.of(
                        ReprDigest.NAME,
                        DigestVerifierTest.fieldValue(DigestVerifierTest.digest(BODY)));
        source(Spec.failingUpstreams("a", 4), BODY, marks);
        source(Spec.honest("b"), BODY, marks);
        start();
        run();
        assertWhole();
    }

    @Test
    void doesNotResumeIfTagOrDigestDiffer() {
        String digest = DigestVerifierTest.fieldValue(ReprDigest.ofSha256(new byte[32]));
        String other = DigestVerifierTest.fieldValue(DigestVerifierTest.digest(""));
        source(
                Spec.failingUpstreams("a", 4),
                BODY,
                Fields.of("ETag", "\"v1\"", ReprDigest.NAME, digest));
        source(Spec.honest("b"), BODY, Fields.of("ETag", "\"v1\"", ReprDigest.NAME, other));
        start();
        run();
        assertEquals(Kind.TRUNCATED, failureKind());
        assertEquals(
                "it died; cannot resume from b: the response is for a different version or range",
                received.detail());
    }

    @Test
    void doesNotResumeWithAnotherLength() {
        source(Spec.failingUpstreams("a", 4));
        source(Spec.honest("b"), BODY + "!", TAG);
        start();
        run();
        assertEquals(Kind.TRUNCATED, failureKind());
        assertEquals("0123", received.text());
    }

    @Test
    void skipsUpstreamsThatSendAnotherRange() {
        source(Spec.failingUpstreams("a", 4));
        source(Spec.of("c", Behavior.MISSES_THE_START));
        source(Spec.of("d", Behavior.REFUSES));
        source(Spec.honest("e"));
        start();
        run();
        assertWhole();
    }

    @Test
    void resumesFromAnUpstreamThatIgnoresRanges() {
        source(Spec.failingUpstreams("a", 4));
        source(Spec.of("b", Behavior.IGNORES_RANGES));
        start();
        run();
        assertWhole();
    }

    @Test
    void doesNotResumeADifferentBodyWithTheSameEtag() {
        source(Spec.failingUpstreams("a", 4));
        source(Spec.of("b", Behavior.IGNORES_RANGES), "012defghij", TAG);
        start();
        run();
        assertThat(received.text()).isEqualTo("0123");
        assertThat(received.detail())
                .endsWith("the body does not match the bytes already received");
    }

    @Test
    void checksTheLengthOfTheBody() {
        source(Spec.of("a", Behavior.ENDS_EARLY));
        source(Spec.of("b", Behavior.SENDS_MORE));
        start();
        run();
        assertWhole();
    }

    @Test
    void throwsIfTheFirstUpstreamRejectsTheRequest() {
        source(Spec.of("a", Behavior.REFUSES));
        assertThrows(IllegalArgumentException.class, () -> start());
    }

    @Test
    void staysPausedWhenTheUpstreamChanges() {
        source(Spec.failingUpstreams("a", 4));
        source(Spec.honest("b"));
        OriginCall call = start();
        received.onData = call::pause;
        run();
        assertEquals("012", received.text());
        call.resume();
        run();
        assertEquals("0123", received.text());
        call.resume();
        run();
        assertEquals("0123456", received.text());
        assertFalse(received.isOver());
        received.onData = () -> {};
        call.resume();
        run();
        assertWhole();
    }

    @Test
    void makesNoCallsAfterACancel() {
        FakeUpstream first = source(Spec.failingUpstreams("a", 4));
        FakeUpstream unused = source(Spec.honest("b"));
        OriginCall call = start();
        received.onData = call::cancel;
        run();
        assertEquals("012", received.text());
        assertFalse(received.isOver());
        assertEquals(1, first.cancelled);
        assertTrue(unused.requests.isEmpty());
    }

    private Kind failureKind() {
        return received.failure == null ? Kind.OVERLOADED : received.failure.kind();
    }
}
