package io.neurocache.neurod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class HeapTrimTest {
    private static final long MIB = 1 << 20;

    @Test
    void collectsGarbageAfterABurst() {
        assertTrue(HeapTrim.isWorthwhile(33 * MIB, 9 * MIB, 0));
        assertTrue(HeapTrim.isWorthwhile(27 * MIB, 9 * MIB, HeapTrim.IDLE_COLLECTIONS));
    }

    @Test
    void skipsCollectionForLittleGarbage() {
        assertFalse(HeapTrim.isWorthwhile(33 * MIB, 9 * MIB, HeapTrim.IDLE_COLLECTIONS + 1));
        assertFalse(HeapTrim.isWorthwhile(26 * MIB, 9 * MIB, 0));
        assertFalse(HeapTrim.isWorthwhile(8 * MIB, 0, 0));
    }

    @Test
    void releasesMemoryThatSurvivedTheLastFullGc() {
        System.gc();
        long ofOtherTests = HeapTrim.liveBytes();
        HeapTrim heapTrim = new HeapTrim();
        List<byte[]> inUse = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            inUse.add(new byte[(int) MIB]);
        }
        System.gc();
        assertTrue(HeapTrim.liveBytes() > inUse.size() * MIB);
        inUse.clear();
        heapTrim.trim(0);
        heapTrim.trim(0);
        assertTrue(HeapTrim.liveBytes() < ofOtherTests + 50 * MIB, "there was no collection");
    }

    @Test
    void doesNotRepeatACollectionThatCannotReleaseMore() {
        long liveBytes = 40 * MIB;
        long committedAfterShrinking = liveBytes * 5 / 3;
        assertFalse(HeapTrim.isWorthwhile(committedAfterShrinking, liveBytes, 0));
    }

    @Test
    void waitsUntilTheTrafficIsLight() {
        System.gc();
        long tooLargeToBeYoung = Runtime.getRuntime().maxMemory() / 3;
        var garbage = new WeakReference<>(new byte[Math.toIntExact(tooLargeToBeYoung)]);
        var heapTrim = new HeapTrim();

        heapTrim.trim(0);
        heapTrim.trim(HeapTrim.IDLE_REQUESTS + 1);
        assertFalse(garbage.refersTo(null), "a busy node was paused");

        long lightTraffic = 500;
        heapTrim.trim(HeapTrim.IDLE_REQUESTS + 1 + lightTraffic);
        assertTrue(garbage.refersTo(null), "there was no collection");
    }

    @Test
    void requestsFromBothVisitorsAndPeersMakeANodeBusy(@TempDir Path folder) throws Exception {
        String response =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 2\r\n\r\nok";
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.ask("GET", "a", "/p");
            String peer = rig.expectPeer(rig.edge().routes().all().getFirst().route().identity());
            rig.ask("GET", "a", "/p", peer);

            assertEquals(2, HeapTrim.requestsOf(rig.edge()));
        }
    }
}
