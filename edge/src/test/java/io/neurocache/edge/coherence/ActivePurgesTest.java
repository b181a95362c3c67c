package io.neurocache.edge.coherence;

import static io.neurocache.edge.coherence.ActivePurges.Verdict.CURRENT;
import static io.neurocache.edge.coherence.ActivePurges.Verdict.PURGED;
import static io.neurocache.edge.coherence.ActivePurges.Verdict.SOFT_PURGED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.coherence.Purge.Target;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ActivePurgesTest {
    private final ActivePurges table = new ActivePurges(100);

    private static Purge purge(Target target, boolean soft) {
        return switch (target) {
            case KEYS -> new Purge(target, List.of("img/a"), soft);
            case PREFIX -> new Purge(target, List.of("img/"), soft);
            case TAGS -> new Purge(target, List.of("t"), soft);
            case ALL -> new Purge(target, List.of(), soft);
        };
    }

    private static long[] tags(String... tags) {
        return NameHashes.tags(List.of(tags));
    }

    private Verdict ofCovered(long asOfIndex) {
        return table.verdict(asOfIndex, "img/a", tags("other", "t"));
    }

    @ParameterizedTest
    @EnumSource
    void aSoftPurgeMakesOlderObjectsStale(Target target) {
        table.apply(5, purge(target, true));

        assertEquals(SOFT_PURGED, ofCovered(4));
        assertEquals(CURRENT, ofCovered(5));
        assertEquals(5, table.last());
    }

    @ParameterizedTest
    @EnumSource(names = "KEYS", mode = EnumSource.Mode.EXCLUDE)
    void aHardPurgeCoversOlderObjects(Target target) {
        table.apply(5, purge(target, false));

        assertEquals(PURGED, ofCovered(4));
        assertEquals(CURRENT, ofCovered(5));
        assertEquals(5, table.last());
    }

    @Test
    void aHardPurgeOfKeysIsNotInTheTable() {
        table.apply(5, purge(Target.KEYS, false));

        assertEquals(CURRENT, ofCovered(4));
        assertEquals(0, table.last());
    }

    @ParameterizedTest
    @EnumSource
    void otherObjectsStayCurrent(Target target) {
        if (target == Target.ALL) {
            return;
        }
        table.apply(5, purge(target, true));

        assertEquals(CURRENT, table.verdict(4, "imh/a", tags("u")));
        assertEquals(CURRENT, table.verdict(4, "img", tags()));
    }

    @Test
    void aTagDoesNotMatchAnEqualKey() {
        table.apply(5, new Purge(Target.TAGS, List.of("name"), false));
        table.apply(6, new Purge(Target.KEYS, List.of("other"), true));

        assertEquals(CURRENT, table.verdict(1, "name", tags()));
        assertEquals(CURRENT, table.verdict(1, "key", tags("other")));
    }

    @Test
    void theWorstOfSeveralPurgesCounts() {
        table.apply(5, purge(Target.TAGS, true));
        table.apply(6, purge(Target.PREFIX, false));
        table.apply(7, purge(Target.ALL, true));

        assertEquals(PURGED, ofCovered(5));
        assertEquals(SOFT_PURGED, ofCovered(6));
        assertEquals(CURRENT, ofCovered(7));
    }

    @Test
    void aLaterSoftPurgeKeepsTheHardOne() {
        table.apply(5, purge(Target.TAGS, false));
        table.apply(9, purge(Target.TAGS, true));
        table.apply(10, purge(Target.PREFIX, false));
        table.apply(11, purge(Target.PREFIX, true));

        assertEquals(PURGED, ofCovered(4));
        assertEquals(SOFT_PURGED, ofCovered(10));
    }

    @Test
    void missedPurgesMakeOlderObjectsUnknown() {
        table.markMissed(8);

        assertEquals(PURGED, ofCovered(7));
        assertEquals(CURRENT, ofCovered(8));
        table.markMissed(3);
        assertEquals(PURGED, ofCovered(7), "a floor does not fall");
    }

    @Test
    void aFullTableDropsTheOldestNamesAndRaisesTheFloor() {
        for (int i = 1; i <= 101; i++) {
            table.apply(i, new Purge(Target.TAGS, List.of("t" + i), false));
        }

        assertEquals(PURGED, table.verdict(0, "k", tags("t1")), "forgotten");
        assertEquals(PURGED, table.verdict(0, "k", tags()), "who knows");
        assertEquals(PURGED, table.verdict(0, "k", tags("t101")));
        assertEquals(PURGED, table.verdict(90, "k", tags("t101")));
        assertEquals(CURRENT, table.verdict(90, "k", tags("t1")));
    }

    @Test
    void aPurgeWithMoreNamesThanFitCoversAllOfThem() {
        List<String> names = IntStream.range(0, 500).mapToObj(i -> "n" + i).toList();
        table.apply(5, new Purge(Target.TAGS, names, false));

        for (String name : names) {
            Verdict verdict = table.verdict(4, "k", tags(name));
            assertEquals(true, verdict == PURGED, name + ": " + verdict);
            assertEquals(CURRENT, table.verdict(5, "k", tags(name)));
        }
    }

    @Test
    void theOldestPrefixIsDroppedWhenFull() {
        for (int i = 1; i <= 256; i++) {
            table.apply(i, new Purge(Target.PREFIX, List.of("p" + i + "/"), false));
        }
        table.apply(257, new Purge(Target.PREFIX, List.of("p1/"), false));
        assertEquals(CURRENT, table.verdict(0, "other", tags()), "all fit still");

        table.apply(258, new Purge(Target.PREFIX, List.of("p258/"), false));

        assertEquals(PURGED, table.verdict(1, "p2/x", tags()), "forgotten");
        assertEquals(CURRENT, table.verdict(2, "p2/x", tags()));
        assertEquals(PURGED, table.verdict(2, "p1/x", tags()), "used again since");
    }

    /**
     * One thread applies purges while others read. A reader must see every purge announced by
     * {@code last} or by the writer, while the table keeps dropping entries.
     */
    @Test
    void readersSeeEveryPurgeAppliedBefore() throws InterruptedException {
        ActivePurges small = new ActivePurges(16);
        AtomicLong applied = new AtomicLong();
        AtomicReference<String> wrong = new AtomicReference<>();
        Thread[] readers = new Thread[2];
        for (int r = 0; r < readers.length; r++) {
            readers[r] =
                    Thread.ofPlatform()
                            .start(() -> {
                                long done = 0;
                                while (done < 20_000 && wrong.get() == null) {
                                    done = applied.get();
                                    if (done > 0) {
                                        look(small, done, wrong);
                                    }
                                }
                            });
        }
        for (long i = 1; i <= 20_000; i++) {
            small.apply(i, purgeAt(i));
            applied.set(i);
        }
        for (Thread reader : readers) {
            reader.join();
        }
        assertEquals(null, wrong.get());
    }

    private static Purge purgeAt(long index) {
        Target target = index % 3 == 0 ? Target.PREFIX : Target.TAGS;
        String name = (index % 3 == 0 ? "p" : "t") + index % 100 + "/";
        return new Purge(target, List.of(name), index % 2 == 0);
    }

    private static void look(ActivePurges table, long index, AtomicReference<String> wrong) {
        Purge purge = purgeAt(index);
        String name = purge.names().getFirst();
        boolean isTag = purge.target() == Target.TAGS;
        Verdict verdict =
                table.verdict(index - 1, isTag ? "k" : name + "k", isTag ? tags(name) : tags());
        if (verdict == CURRENT) {
            wrong.set(purge + " at " + index);
        }
    }
}
