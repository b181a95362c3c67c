package io.neurocache.predict.nextkey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RankerTest {
    static final RankerConfig SMALL = new RankerConfig(4_096, 4_096, 256, 64, 16, 0);

    private final Ranker ranker = new Ranker(SMALL, List.of());

    @Test
    void aKeyThatAlwaysFollowsIsRankedFirst() {
        for (int client = 0; client < 30; client++) {
            session(client, "/page.html", "/style.css", "/logo.png");
        }
        session(99, "/page.html");
        assertEquals("/style.css", ranker.rank(99).key(0));
        session(99, "/style.css");
        Ranking ranking = ranker.rank(99);
        assertEquals("/logo.png", ranking.key(0));
        assertTrue(ranking.probability(0) > .5);
    }

    @Test
    void missingResourcesRankAboveThoseAlreadyRequested() {
        for (int client = 0; client < 40; client++) {
            if (client % 2 == 0) {
                session(client, "/page.html", "/a.png", "/b.png");
            } else {
                session(client, "/page.html", "/b.png", "/a.png");
            }
        }
        session(99, "/page.html", "/a.png");
        assertEquals("/b.png", ranker.rank(99).key(0));
    }

    @Test
    void anUnknownClientHasNoRanking() {
        assertEquals(0, ranker.rank(7).size());
        assertEquals(1, ranker.rank(7).otherProbability());
    }

    @Test
    void aLongGapEndsASession() {
        ranker.learn(1, 0, "/a", ResourceKind.PAGE);
        assertTrue(ranker.isContinued(1, Session.MAX_GAP_SECONDS));
        assertFalse(ranker.isContinued(1, Session.MAX_GAP_SECONDS + 1));
        ranker.learn(1, Session.MAX_GAP_SECONDS + 1, "/b", ResourceKind.PAGE);
        assertEquals(0, ranker.steps());
    }

    @Test
    void theSameRequestsGiveTheSameRanking() {
        Ranker other = new Ranker(SMALL, List.of());
        for (int i = 0; i < 3_000; i++) {
            long client = i % 7;
            String key = "/" + (i * 31L + i / 5) % 90 + (i % 3 == 0 ? ".html" : ".png");
            for (Ranker each : List.of(ranker, other)) {
                each.learn(client, i, key, ResourceKind.ofKey(key));
            }
            Ranking one = ranker.rank(client);
            Ranking two = other.rank(client);
            assertEquals(keys(one), keys(two));
            assertEquals(one.otherProbability(), two.otherProbability());
        }
    }

    @Test
    void aMissingRankingIsComputedForLearning() {
        Ranker unasked = new Ranker(SMALL, List.of());
        for (int i = 0; i < 21; i++) {
            ranker.learn(1, i, "/" + i % 3, ResourceKind.PAGE);
            ranker.rank(1);
            unasked.learn(1, i, "/" + i % 3, ResourceKind.PAGE);
        }
        assertEquals(20, unasked.steps());
        assertEquals(ranker.rank(1).probability(0), unasked.rank(1).probability(0));
    }

    @Test
    void knownKeysCauseNoAllocation() {
        String[] keys = new String[40];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = "/" + i + (i % 4 == 0 ? ".html" : ".gif");
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        // In the first rounds, clients and keys are new and the code is not compiled yet.
        for (int round = 0; round < 20; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 1_000; i++) {
                ranker.learn(i % 16, i, keys[i * 7 % keys.length], ResourceKind.PAGE);
                ranker.rank(i % 16);
            }
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertTrue(least < 1_000, "bytes in 1,000 steps: " + least);
    }

    @Test
    void aSourceCanOfferKeysThatWereNeverRequested() {
        CandidateSource links =
                (clientPosition, candidateCollector) -> {
                    if ("/new.html".equals(clientPosition.page())) {
                        candidateCollector.add(
                                "/unseen.png",
                                ResourceKind.RESOURCE,
                                3,
                                CandidateCollector.NO_OPINION);
                    }
                };
        Ranker linked = new Ranker(SMALL, List.of(links));
        linked.learn(1, 0, "/new.html", ResourceKind.PAGE);
        Ranking ranking = linked.rank(1);
        assertTrue(keys(ranking).contains("/unseen.png"));
    }

    @Test
    void anAccurateSourceGainsWeight() {
        CandidateSource oracle =
                (clientPosition, candidateCollector) -> {
                    String last = clientPosition.lastKey();
                    if (last != null) {
                        int page = Integer.parseInt(last.substring(1));
                        candidateCollector.add("/" + (page + 1), ResourceKind.PAGE, 0, -.1f);
                    }
                };
        Ranker ranker = new Ranker(SMALL, List.of(oracle));
        for (int i = 0; i < 2_000; i++) {
            ranker.learn(1, i, "/" + i, ResourceKind.PAGE);
            ranker.rank(1);
        }
        Ranking ranking = ranker.rank(1);
        assertEquals("/2000", ranking.key(0));
        assertTrue(ranking.probability(0) > .8, "" + ranking.probability(0));
    }

    @Test
    void candidatesBeyondTheLimitAreIgnored() {
        CandidateSource flood =
                (_, candidateCollector) -> {
                    for (int i = 0; i < 1_000; i++) {
                        candidateCollector.add("/flood" + i, ResourceKind.PAGE, i % 64, -1);
                    }
                };
        Ranker flooded = new Ranker(SMALL, List.of(flood));
        flooded.learn(1, 0, "/a", ResourceKind.PAGE);
        Ranking ranking = flooded.rank(1);
        assertEquals(CandidateSource.MAX_OFFERS, ranking.size());
    }

    @Test
    void theSeedChangesTheHashes() {
        assertNotEquals(new KeyTable(256, 1).hashOf("/a"), new KeyTable(256, 2).hashOf("/a"));
    }

    private void session(long client, String... keys) {
        for (String key : keys) {
            ranker.learn(client, 0, key, ResourceKind.ofKey(key));
            ranker.rank(client);
        }
    }

    static List<String> keys(Ranking ranking) {
        return IntStream.range(0, ranking.size()).mapToObj(ranking::key).toList();
    }
}
