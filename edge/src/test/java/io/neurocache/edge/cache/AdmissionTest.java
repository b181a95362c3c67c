package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.EvictionPolicy;
import io.neurocache.edge.model.insight.ObjectWords;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests objects that the eviction policy does not admit. */
class AdmissionTest {
    private static final String BODY = "b".repeat(50_000);
    private static final String ANSWER =
            FakeOrigin.lines(
                            "HTTP/1.1 200 OK",
                            "Cache-Control: max-age=60",
                            "Content-Length: 50000",
                            "",
                            "")
                    + BODY;

    @TempDir Path folder;

    /** Admits an object when it is fetched for the second time. */
    private static final class AdmitOnSecondRequest implements EvictionPolicy {
        private final LruPolicy lru;
        private final Map<Long, Long> seen = new ConcurrentHashMap<>();
        private final Map<Integer, Long> hashes = new ConcurrentHashMap<>();

        AdmitOnSecondRequest(ObjectWords words) {
            lru = new LruPolicy(words);
        }

        @Override
        public boolean admit(long keyHash, long bytes, FetchCost cost) {
            return seen.put(keyHash, bytes) != null;
        }

        @Override
        public void added(int id, long keyHash, long bytes) {
            hashes.put(id, keyHash);
            lru.added(id, keyHash, bytes);
        }

        @Override
        public void hit(int id) {
            lru.hit(id);
        }

        @Override
        public void removed(int id) {
            lru.removed(id);
        }

        @Override
        public int victim() {
            return lru.victim();
        }
    }

    @Test
    void anObjectThatIsNotAdmittedIsServedButNotStored() throws Exception {
        AdmitOnSecondRequest[] policy = new AdmitOnSecondRequest[1];
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(ANSWER));
                VirtualEdge rig =
                        VirtualEdge.startKeeping(
                                folder,
                                EdgeRig.routes(origin.address()),
                                words -> policy[0] = new AdmitOnSecondRequest(words))) {
            EdgeCounters counters = rig.edge().counters();
            assertEquals(BODY, rig.get("/a").body());
            assertEquals(1, counters.notAdmitted.sum());
            assertEquals(0, rig.edge().storage().objects());
            assertEquals(BODY, rig.get("/a").body());
            assertEquals(1, counters.stored.sum());
            assertEquals(BODY, rig.get("/a").body());
            assertEquals(1, rig.edge().traffic().total().requests(Outcome.HITS));
            assertEquals(2, origin.requests().size());
            assertEquals(Map.of(), difference(policy[0]), "one hash for a key, in and out");
        }
    }

    /** Returns the hashes of objects that were added without a call of {@code admit}. */
    private static Map<Integer, Long> difference(AdmitOnSecondRequest policy) {
        Map<Integer, Long> unknown = new ConcurrentHashMap<>(policy.hashes);
        unknown.values().removeAll(policy.seen.keySet());
        return unknown;
    }
}
