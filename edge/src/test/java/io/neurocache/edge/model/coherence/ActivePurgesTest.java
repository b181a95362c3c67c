package io.neurocache.edge.model.coherence;

import static io.neurocache.edge.model.coherence.ActivePurges.Verdict.CURRENT;
import static io.neurocache.edge.model.coherence.ActivePurges.Verdict.PURGED;
import static io.neurocache.edge.model.coherence.ActivePurges.Verdict.SOFT_PURGED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Purge.Target;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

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
        table.apply(5, purge(target, true), 0);

        assertEquals(SOFT_PURGED, ofCovered(4));
        assertEquals(CURRENT, ofCovered(5));
        assertEquals(5, table.last());
    }

    @ParameterizedTest
    @EnumSource(names = "KEYS", mode = EnumSource.Mode.EXCLUDE)
    void hardPurgeMatchesOlderObjects(Target target) {
        table.apply(5, purge(target, false), 0);

        assertEquals(PURGED, ofCovered(4));
        assertEquals(CURRENT, ofCovered(5));
        assertEquals(5, table.last());
    }

    @Test
    void aHostThatIsForgedToCollideDoesNotPurgeAnUpload() {
        String likeUpload = SiteTags.ofHost("0\11\0044\4\3\35\16\17\1\23\7\26\6.a.example");
        String likeNoHost = SiteTags.ofHost("0\6x\35\7\3\4x35\21\16\376\10.a.example");
        assertEquals(NameHashes.key("upload"), NameHashes.tag(likeUpload));
        assertEquals(0, NameHashes.beginTag(likeNoHost));

        table.apply(4, new Purge(Target.KEYS, List.of("other"), true), 0);
        table.apply(5, new Purge(Target.TAGS, List.of(likeUpload), false), 0);
        assertEquals(CURRENT, table.verdict(3, "upload", tags()));

        String tagOnHost = SiteTags.withTag(likeNoHost, "t");
        table.apply(6, new Purge(Target.TAGS, List.of(tagOnHost), false), 0);
        assertEquals(CURRENT, table.verdict(3, "upload", tags("t")));
    }

    @Test
    void aHardPurgeOfKeysIsNotInTheTable() {
        table.apply(5, purge(Target.KEYS, false), 0);

        assertEquals(CURRENT, ofCovered(4));
        assertEquals(0, table.last());
    }

    @ParameterizedTest
    @EnumSource
    void otherObjectsStayCurrent(Target target) {
        if (target == Target.ALL) {
            return;
        }
        table.apply(5, purge(target, true), 0);

        assertEquals(CURRENT, table.verdict(4, "imh/a", tags("u")));
        assertEquals(CURRENT, table.verdict(4, "img", tags()));
    }

    @Test
    void aTagDoesNotMatchAnEqualKey() {
        table.apply(5, new Purge(Target.TAGS, List.of("name"), false), 0);
        table.apply(6, new Purge(Target.KEYS, List.of("other"), true), 0);

        assertEquals(CURRENT, table.verdict(1, "name", tags()));
        assertEquals(CURRENT, table.verdict(1, "key", tags("other")));
    }

    @Test
    void strongestPurgeWins() {
        table.apply(5, purge(Target.TAGS, true), 0);
        table.apply(6, purge(Target.PREFIX, false), 0);
        table.apply(7, purge(Target.ALL, true), 0);

        assertEquals(PURGED, ofCovered(5));
        assertEquals(SOFT_PURGED, ofCovered(6));
        assertEquals(CURRENT, ofCovered(7));
    }

    @Test
    void aLaterSoftPurgeKeepsTheHardOne() {
        table.apply(5, purge(Target.TAGS, false), 0);
        table.apply(9, purge(Target.TAGS, true), 0);
        table.apply(10, purge(Target.PREFIX, false), 0);
        table.apply(11, purge(Target.PREFIX, true), 0);

        assertEquals(PURGED, ofCovered(4));
        assertEquals(SOFT_PURGED, ofCovered(10));
    }

    private void purgeTags(int from, int to) {
        for (int i = from; i <= to; i++) {
            table.apply(i, new Purge(Target.TAGS, List.of("t" + i), false), 0);
        }
    }

    @Test
    void fullTableDropsOnlySweptPurges() {
        purgeTags(1, 30);
        table.beginSweep();
        purgeTags(31, 101);
        assertTrue(table.isFull());
        assertEquals(PURGED, table.verdict(0, "k", tags("t1")));

        table.finishSweep();
        purgeTags(102, 102);
        assertFalse(table.isFull());
        assertEquals(30, table.droppedIndex());
        assertEquals(PURGED, table.verdict(0, "k", tags("t31")));
        assertEquals(CURRENT, table.verdict(0, "k", tags("unrelated")));
    }

    @Test
    void sweepsAtHalfFullAndBlocksPublishersBeforeFull() {
        purgeTags(1, 49);
        assertFalse(table.isSweepDue());
        purgeTags(50, 88);
        assertTrue(table.isSweepDue());
        assertFalse(table.isNearlyFull());
        table.beginSweep();
        purgeTags(89, 89);
        assertFalse(table.isSweepDue());
        assertTrue(table.isNearlyFull());
        table.finishSweep();
        assertFalse(table.isNearlyFull());
    }

    @ParameterizedTest
    @CsvSource({
        "https://a/b, //a/, PURGED",
        "http://a/b, //a/b, PURGED",
        "http://a/b, //a/bc, CURRENT",
        "header.png, h, PURGED",
        "https://a/b, h, CURRENT",
        "https://a/b, /, CURRENT",
        "a/b, //a/, CURRENT"
    })
    void prefixMatchesBothSchemesInOneNamespace(String key, String prefix, Verdict expected) {
        table.apply(1, new Purge(Target.PREFIX, List.of(prefix), false), 0);
        assertEquals(expected, table.verdict(0, key, tags()));
    }

    private static MemorySegment manyTags(int count) {
        long[] hashes = IntStream.range(0, count).mapToLong(i -> NameHashes.tag("m" + i)).toArray();
        return MemorySegment.ofArray(TagHashes.encode(TagHashes.of(Fields.EMPTY, hashes)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1023, 1024, 3000})
    void matchesEveryTagAfterAnyNumberOfPurges(int between) {
        MemorySegment tags = manyTags(65);
        int index = 0;
        for (int i = 0; i < 65; i++) {
            int asOf = index;
            assertEquals(CURRENT, table.verdict(asOf, "k", tags));
            table.apply(++index, new Purge(Target.TAGS, List.of("m" + i), false), 0);
            for (int other = 0; other < between; other++) {
                table.apply(++index, purge(Target.TAGS, false), 0);
            }
            assertEquals(PURGED, table.verdict(asOf, "k", tags));
            assertEquals(CURRENT, table.verdict(asOf, "k", manyTags(0)));
        }
    }

    /** Looking at every tag or prefix would take 400 million steps, which is several seconds. */
    @Test
    @Tag("long")
    void lookupCostDoesNotGrowWithTagsOrPrefixes() {
        ActivePurges large = new ActivePurges(100_000);
        MemorySegment tags = manyTags(16_000);
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int i = 1; i <= 50_000; i++) {
            large.apply(
                    i,
                    new Purge(
                            i % 2 == 0 ? Target.TAGS : Target.PREFIX,
                            List.of("p/" + i + "/"),
                            false),
                    0);
            assertEquals(CURRENT, large.verdict(0, "p/0/page", tags));
        }
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        assertTrue(nanos < 2_000_000_000L, nanos + " ns");
    }

    /**
     * One thread applies purges while others read. A reader must see every purge announced by
     * {@code last} or by the writer, or else learn that the purge was dropped.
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
            small.apply(i, purgeAt(i), 0);
            applied.set(i);
            if (small.isSweepDue()) {
                small.beginSweep();
                small.finishSweep();
            }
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
        if (verdict == CURRENT && table.droppedIndex() < index) {
            wrong.set(purge + " at " + index);
        }
    }
}
