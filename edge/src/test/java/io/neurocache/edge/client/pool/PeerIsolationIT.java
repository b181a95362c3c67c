package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.server.Leaks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that one visitor cannot disrupt the other calls to a peer. */
@ExtendWith(Leaks.class)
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
    void allCallsShareOneConnectionWhileItIsNotCrowded() {
        assertSucceeds(fetch().get("/bytes/1"));
        assertSucceeds(fetch().get("/bytes/1", UPLOAD_READ));
        assertSucceeds(fetch().by(Caller.EDGE.client()).get("/bytes/1"));

        assertThat(rig.pool().counters().connects.sum()).isEqualTo(1);
    }

    @Test
    void slowReadersOfPagesDoNotBlockReadsOfUploads() {
        congest();

        assertSucceeds(fetch().get("/bytes/1", UPLOAD_READ));
    }

    @Test
    void slowReadersDoNotBlockReplication() {
        congest();
        congest(UPLOAD_READ);

        assertSucceeds(fetch().by(Caller.EDGE.client()).get("/bytes/1", UPLOAD_READ));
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
