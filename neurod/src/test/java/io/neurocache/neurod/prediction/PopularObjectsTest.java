package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PopularObjectsTest {
    /** Has the keys 1000 to 3499, each requested that often. The last one is an upload. */
    private static final class Catalog extends FakeClusterAccess {
        @Override
        public void listCacheEntries(
                ByteString prefix,
                ByteString after,
                int limit,
                Consumer<List<CacheEntry>> callback) {
            int first = after.equals(ByteString.EMPTY) ? 1_000 : Integer.parseInt(after.text()) + 1;
            callback.accept(
                    IntStream.range(first, 3_500).limit(limit).mapToObj(Catalog::entry).toList());
        }

        private static CacheEntry entry(int number) {
            var object = new CacheObject(1, ByteString.wrap(new byte[CacheObject.HASH_BYTES]), 0);
            long put = number == 3_499 ? 1 : 0;
            return new CacheEntry(
                    ByteString.utf8("" + number), object, number, 1, 1, put, put, new int[] {1});
        }
    }

    @Test
    void findsTheMostRequestedObjectsOfAllPages() {
        List<String> keys = new ArrayList<>();
        PopularObjects.find(new Catalog(), keys::addAll);
        assertEquals(IntStream.range(0, 1_000).mapToObj(i -> "" + (3_498 - i)).toList(), keys);
    }
}
