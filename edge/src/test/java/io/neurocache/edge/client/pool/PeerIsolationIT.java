package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.server.Leaks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that one visitor cannot disrupt the other calls to a peer. */
@ExtendWith(Leaks.class)
@Tag("long")
class PeerIsolationIT {
    private static final String[] UPLOAD_READ = {
        PeerRequestInfo.NAME, new UploadStep(UploadStep.Kind.READ, 0, 0).fieldValue()
    };

    // The stopped clock makes all cancellations count as one burst, however slow the machine is.
    private final TestPeer peer = new TestPeer(0, options -> options.withFloodClock(() -> 0));
    private final PeerRig rig = PeerRig.usual();
    private final List<PeerFetch> stalled = new ArrayList<>();

    @AfterEach
    void stop() {
        stalled.forEach(fetch -> fetch.with(OriginCall::cancel));
        rig.close();
        peer.close();
    }

    @Test
    void pagesAndShortMessagesShareOneConnectionWhileItIsNotCrowded() {
        String ping = new UploadStep(UploadStep.Kind.DROP, 0, 0).fieldValue();

        assertSucceeds(fetch().get("/bytes/1"));
        assertSucceeds(fetch().by(Caller.EDGE).get("/bytes/1", PeerRequestInfo.NAME, ping));
        assertSucceeds(fetch().by(Caller.EDGE).get("/bytes/1"));

        assertThat(rig.pool().counters().connects.sum()).isEqualTo(1);
    }

    @Test
    void slowReadersOfPagesDoNotBlockReadsOfUploads() {
        congest();

        assertSucceeds(fetch().get("/bytes/1", UPLOAD_READ));
    }

    @Test
    void slowReadersDoNotBlockHealthChecks() {
        congest();

        assertSucceeds(fetch().by(Caller.EDGE).get("/bytes/1"));
    }

    @Test
    void slowReadersDoNotBlockReplication() {
        congest();
        congest(UPLOAD_READ);

        assertSucceeds(fetch().by(Caller.EDGE).get("/bytes/1", UPLOAD_READ));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slowReadersDoNotStallARunningTransferOfAnUpload(boolean isReplication) {
        int length = 4 << 20;
        PeerFetch running =
                fetch().by(isReplication ? Caller.EDGE : "another visitor")
                        .onData(OriginCall::pause)
                        .get("/bytes/" + length, UPLOAD_READ);
        PeerRig.await("some bytes", () -> running.received() > 0);

        fillConnectionWindow();
        running.onData(_ -> {}).with(OriginCall::resume);

        assertThat(running.await().received()).as(running::toString).isEqualTo(length);
    }

    @Test
    void anUploadDoesNotWaitForTheConnectTimeoutOfAFrozenPeer() {
        try (PeerRig defaults = PeerRig.with(PeerOptions.defaults());
                UdpRelay frozen = new UdpRelay(0)) {
            var address = new PeerAddress("127.0.0.1", frozen.port(), peer.address().accepted());

            PeerFetch fetch = defaults.fetch(address).get("/bytes/1", UPLOAD_READ).await();

            assertThat(fetch.failure().detail()).endsWith("within 1000 ms");
        }
    }

    @Test
    void cancellationsDoNotTriggerThePeersFloodLimit() {
        PeerFetch bystander = stall();
        for (int i = 0; i < 250; i++) {
            PeerFetch canceled = fetch().onData(OriginCall::cancel).get("/bytes/400000");
            PeerRig.await("some bytes", () -> canceled.received() > 0 || canceled.isOver());
        }
        assertSucceeds(fetch().get("/bytes/1"));

        assertThat(bystander.isOver()).as(bystander::toString).isFalse();
    }

    /** Pauses so many responses that further requests with these headers are rejected. */
    private void congest(String... fields) {
        for (int i = 0; i < 16; i++) {
            stall(fields).with(OriginCall::pause).with(OriginCall::waitForClient);
        }
        assertThat(fetch().get("/bytes/1", fields).await().failure().kind())
                .isEqualTo(Kind.OVERLOADED);
    }

    /** Leaves 99 responses unread, whose windows of 256 KiB exceed the connection's 24 MiB. */
    private void fillConnectionWindow() {
        Runnable start =
                () -> {
                    for (int i = 0; i < 99; i++) {
                        stalled.add(fetch().onData(OriginCall::pause).get("/bytes/1000000"));
                    }
                };
        // Start all calls in one task, so that none is rejected because the others have paused.
        rig.loop().submit(start).syncUninterruptibly();
        PeerRig.await("unread data", () -> peer.site.bytesPassed.get() > 24 << 20);
    }

    private PeerFetch stall(String... fields) {
        PeerFetch fetch = fetch().get("/stall/10", fields);
        stalled.add(fetch);
        PeerRig.await("some bytes", () -> fetch.received() > 0 || fetch.isOver());
        return fetch;
    }

    private PeerFetch fetch() {
        return rig.fetch(peer.address());
    }

    private static void assertSucceeds(PeerFetch fetch) {
        assertThat(fetch.await().status()).as(fetch::toString).isEqualTo(200);
    }
}
