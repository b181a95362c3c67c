package io.neurocache.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.EdgeRequest.Purge.Target;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PurgeHistoryTest {
    private final KvTable table = new HeapTable();
    private final PurgeHistory history = new PurgeHistory(table, 1000);

    private static KvPurge purge(long index, Target target, String... names) {
        List<ByteString> bytes = Stream.of(names).map(ByteString::utf8).toList();
        var mode = List.of(EdgeRequest.Purge.Mode.values()).get((int) (index % 5));
        return new KvPurge(index, new EdgeRequest.Purge(0, target, bytes, mode, 0));
    }

    private static List<KvPurge> after(PurgeHistory history, long index) {
        List<KvPurge> purges = new ArrayList<>();
        history.forEachAfter(index, purges::add);
        return purges;
    }

    @Test
    void returnsThePurgesAfterAnIndexFromTheTree(@TempDir Path folder) throws IOException {
        List<KvPurge> purges =
                List.of(
                        purge(127, Target.ALL),
                        purge(128, Target.TAGS, "a b", "\u00fc\u2028"),
                        purge(255, Target.PREFIX, "//example.com/"),
                        purge(256, Target.KEYS, "k".repeat(16 << 10), "l"));
        try (TreeTable tree = TreeTable.create(folder.resolve("table"))) {
            PurgeHistory onDisk = new PurgeHistory(tree, PurgeHistory.MAX_BYTES);
            purges.forEach(onDisk::add);

            assertEquals(purges, after(onDisk, 0));
            assertEquals(purges.subList(2, 4), after(onDisk, 128));
        }
    }

    @Test
    void dropsTheOldestPurgesAboveTheLimit() {
        for (int i = 1; i <= 50; i++) {
            history.add(purge(2L * i, Target.TAGS, "x".repeat(65)));
        }
        assertEquals(10, table.size());
        assertEquals(80, history.lastDropped());
        assertEquals(82, after(history, 0).getFirst().index());
    }

    @Test
    void reopenedHistoryDropsTheSamePurges() {
        for (int i = 1; i <= 20; i++) {
            history.add(purge(i, Target.TAGS, "x".repeat(65)));
        }
        PurgeHistory resumed = new PurgeHistory(table, 1000);
        resumed.resume(history.lastDropped());
        resumed.add(purge(21, Target.ALL));

        assertEquals(11, resumed.lastDropped());
        assertEquals(table.size(), resumed.count());
    }

    @Test
    void theLimitHoldsAWeekOfFourPurgesASecond() {
        long week = 7 * 24 * 3600 * 4;
        PurgeHistory share = new PurgeHistory(table, PurgeHistory.MAX_BYTES / 10_000);
        for (int i = 1; i <= week / 10_000; i++) {
            share.add(purge(i, Target.KEYS, "x".repeat(75)));
        }
        assertEquals(0, share.lastDropped());
    }

    @Test
    void purgesMustBeAddedInOrder() {
        history.resume(5);
        assertThrows(IllegalArgumentException.class, () -> history.add(purge(5, Target.ALL)));
        history.add(purge(6, Target.ALL));
        assertThrows(IllegalArgumentException.class, () -> history.add(purge(6, Target.ALL)));
    }

    @Test
    void limitsTheTotalSizeOfPurgeNames() {
        String[] names = Collections.nCopies(200, "k".repeat(16 << 10)).toArray(String[]::new);

        assertThrows(IllegalArgumentException.class, () -> purge(1, Target.KEYS, names));
    }
}
