package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.neurod.common.config.PrefetchBudget;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PopularObjectsTest {
    /**
     * A catalog with the keys 1000 to 3499, each with a hit count equal to its number. The last one
     * is an upload.
     */
    private static final class Catalog extends FakeClusterAccess {
        String prefetching = "";
        IntToLongFunction sizes = _ -> 1;

        @Override
        public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
            assertEquals(ModelNames.PREFETCHING_KEY, key);
            callback.accept(Optional.of(new Content.Value(ByteString.utf8(prefetching))));
        }

        @Override
        public void listCacheEntries(
                ByteString after, int limit, Consumer<List<CacheEntry>> callback) {
            int first = after.equals(ByteString.EMPTY) ? 1_000 : Integer.parseInt(after.text()) + 1;
            callback.accept(
                    IntStream.range(first, 3_500).limit(limit).mapToObj(this::entry).toList());
        }

        private CacheEntry entry(int number) {
            var object =
                    new CacheObject(
                            sizes.applyAsLong(number),
                            ByteString.wrap(new byte[CacheObject.HASH_BYTES]),
                            0);
            long put = number == 3_499 ? 1 : 0;
            return new CacheEntry(
                    ByteString.utf8("" + number), object, number, 1, put, put, List.of(1));
        }
    }

    private final Catalog catalog = new Catalog();

    private List<String> find(int percent, long slabBytes) {
        List<String> keys = new ArrayList<>();
        PopularObjects.find(catalog, new PrefetchBudget(percent), slabBytes, keys::addAll);
        return keys;
    }

    @Test
    void skipsLargeObjectsAndFillsAQuarterOfTheSlab() {
        catalog.sizes = number -> number == 3_498 ? (16 << 20) + 1 : 16 << 20;
        assertEquals(List.of("3497", "3496"), find(25, 160 << 20));
    }

    @ParameterizedTest
    @CsvSource({"25, off, 0", "0, '', 0", "0, on, 1000"})
    void honorsTheClusterPrefetchSetting(int percent, String state, int expected) {
        catalog.prefetching = state;
        assertEquals(expected, find(percent, 1 << 20).size());
    }

    @Test
    void findsTheMostRequestedObjectsOfAllPages() {
        List<String> keys = find(25, 1 << 20);
        assertEquals(IntStream.range(0, 1_000).mapToObj(i -> "" + (3_498 - i)).toList(), keys);
    }
}
