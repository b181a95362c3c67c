package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a request holds a slot of {@code max-requests} only while the origin sets the pace.
 */
class LimitedSlotTest {
    private static final int MAX = 4;

    private final LimitedOrigin origin = new LimitedOrigin(MAX);

    @AfterEach
    void stop() {
        origin.close();
    }

    private static List<RecordedCall> start(int count, IntFunction<RecordedCall> client) {
        return IntStream.range(0, count).mapToObj(client).toList();
    }

    private void passMillis(long millis) {
        origin.time.passMillis(millis);
    }

    private void assertSucceed(List<RecordedCall> calls) {
        origin.time.passUntil(() -> calls.stream().allMatch(RecordedCall::isOver), calls::toString);
        assertThat(calls).allSatisfy(call -> assertThat(call.await().text()).isEqualTo("ok"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/events", "/camera", "/socket", "/grpc"})
    void anEndlessStreamHoldsNoSlot(String target) {
        List<RecordedCall> streams = start(3 * MAX, _ -> origin.get("tabs", target));

        assertThat(origin.freeSlots()).isEqualTo(MAX);
        passMillis(3000);
        assertThat(origin.freeSlots()).isEqualTo(MAX);
        assertThat(streams).allMatch(stream -> stream.status() > 0 && !stream.isOver());
    }

    @ParameterizedTest
    @ValueSource(longs = {10, -1})
    void aSlowUploadHoldsNoSlot(long length) {
        List<RecordedCall> uploads = start(MAX, _ -> origin.upload("editor", "/work/0", length));
        for (int i = 0; i < 8; i++) {
            uploads.forEach(each -> each.with(to -> to.sendBody(RecordedCall.buffer("x"))));
            passMillis(30);
            assertThat(origin.freeSlots()).isEqualTo(i < 3 ? 0 : MAX);
        }

        uploads.forEach(upload -> upload.sendAll("x"));
        assertSucceed(uploads);
    }

    @Test
    void anUploadThatTheOriginReadsSlowlyKeepsItsSlot() {
        origin.upload("editor", "/deaf/3000", -1)
                .with(to -> to.sendBody(RecordedCall.buffer("x".repeat(1 << 20))));

        passMillis(2900);
        assertThat(origin.freeSlots()).isEqualTo(MAX - 1);
        passMillis(300);
        assertThat(origin.freeSlots()).isEqualTo(MAX);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, -1})
    void uploadsThatEndTogetherAreStillLimited(long length) {
        List<RecordedCall> uploads = start(20, i -> origin.upload(i, "/work/1000", length));
        passMillis(1000);
        assertThat(origin.openConnections()).isEqualTo(20);

        uploads.forEach(upload -> upload.sendAll("x"));

        assertSucceed(uploads);
        assertThat(origin.peak()).isEqualTo(MAX);
    }

    @Test
    void theEndOfAnUploadObeysALimitThatWasLoweredInTheMeantime() {
        List<RecordedCall> uploads = start(MAX, i -> origin.upload(i, "/work/1000", 2));
        passMillis(1000);

        origin.limitTo(2);
        uploads.forEach(upload -> upload.sendAll("x"));

        assertSucceed(uploads);
        assertThat(origin.peak()).isEqualTo(2);
    }

    @Test
    void theEndOfAnUploadWaitsThirtySecondsForASlot() {
        RecordedCall upload = origin.upload("editor", "/work/0", 2);
        passMillis(1000);
        start(MAX, i -> origin.get(i, "/work/40000"));

        upload.sendAll("x");
        passMillis(29_900);
        assertThat(upload.isOver()).isFalse();
        passMillis(200);

        assertThat(upload.kind()).isEqualTo(OriginFailure.Kind.OVERLOADED);
        assertThat(origin.peak()).isEqualTo(MAX);
    }

    @Test
    void anUploadThatIsCanceledWhileItsEndWaitsNeverCompletes() {
        RecordedCall upload = origin.upload("editor", "/work/9000", 2);
        passMillis(1000);
        start(MAX, i -> origin.get(i, "/work/1000"));

        upload.sendAll("x").with(OriginCall::cancel);
        passMillis(1100);

        assertThat(origin.freeSlots()).isEqualTo(MAX);
    }

    /** The shorter pauses are far below the time after which a slot is freed. */
    @ParameterizedTest
    @ValueSource(ints = {20, 1000})
    void aSlowDownloadHoldsNoSlot(int pauseMillis) {
        List<RecordedCall> downloads = start(MAX, _ -> origin.download("customer", "/file/0"));
        for (int i = 0; i < 8; i++) {
            passMillis(pauseMillis);
            downloads.forEach(download -> download.with(OriginCall::resume));
        }

        assertThat(origin.freeSlots()).isEqualTo(MAX);
        assertThat(downloads).noneMatch(RecordedCall::isOver);
    }

    @Test
    void aDownloadCountsAgainWhenTheOriginFallsBehind() {
        RecordedCall export = origin.download("customer", "/file/3000");
        passMillis(1000);

        origin.hurry(export);
        passMillis(400);
        assertThat(origin.freeSlots()).isEqualTo(MAX);
        passMillis(200);
        assertThat(origin.freeSlots()).isEqualTo(MAX - 1);
        passMillis(3000);
        assertThat(origin.freeSlots()).isEqualTo(MAX);
    }

    @Test
    void briefPausesDoNotFreeTheSlotOfASlowOrigin() {
        RecordedCall page = origin.get("visitor", "/early/3000");
        for (int i = 0; i < 25; i++) {
            page.with(OriginCall::pause);
            passMillis(40);
            page.with(OriginCall::resume);
            passMillis(60);
            assertThat(origin.freeSlots()).isEqualTo(MAX - 1);
        }
    }

    @Test
    void anOriginThatSendsItsHeadersEarlyIsStillLimited() {
        assertSucceed(start(3 * MAX, i -> origin.get(i, "/early/2000")));
        assertThat(origin.peak()).isEqualTo(MAX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/work/2000", "/early/2000"})
    void aClientThatHangsUpIsStillLimited(String target) {
        for (int i = 0; i < 50; i++) {
            origin.get(i, target).with(OriginCall::cancel);
            passMillis(100);
        }

        assertThat(origin.peak()).isEqualTo(MAX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/work/25000", "/early/25000"})
    void aCanceledRequestCountsForFiveSeconds(String target) {
        RecordedCall poll = origin.get("visitor", target);
        passMillis(2000);

        poll.with(OriginCall::cancel);
        passMillis(4900);
        assertThat(origin.freeSlots()).isEqualTo(MAX - 1);
        passMillis(100);

        assertThat(origin.freeSlots()).isEqualTo(MAX);
        assertThat(origin.time.pool().counters().holding.sum()).isZero();
    }

    @Test
    void aCanceledDownloadIsNotReadToItsEnd() {
        origin.download("customer", "/file/3000").with(OriginCall::cancel);
        passMillis(0);

        assertThat(origin.freeSlots()).isEqualTo(MAX);
    }

    @Test
    void aRequestThatContinuesWithoutItsClientCountsAgainForTheNextOne() {
        RecordedCall report = origin.get("visitor", "/work/25000").with(OriginCall::clientsLeft);
        passMillis(5000);
        assertThat(origin.freeSlots()).isEqualTo(MAX);

        report.with(OriginCall::clientJoined);
        passMillis(6000);

        assertThat(origin.freeSlots()).isEqualTo(MAX - 1);
        assertSucceed(List.of(report));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneClientsSlowTransfersGetOnlyTheirShareOfConnections(boolean isUpload) {
        start(
                2 * LimitedOrigin.CONNECTIONS,
                _ ->
                        isUpload
                                ? origin.upload("stranger", "/work/0", 2)
                                : origin.download("stranger", "/file/0"));
        passMillis(3000);
        assertThat(origin.openConnections()).isEqualTo(LimitedOrigin.CONNECTIONS);

        RecordedCall page = origin.get("visitor", "/work/0");
        passMillis(100);

        assertThat(page.text()).isEqualTo("ok");
    }
}
