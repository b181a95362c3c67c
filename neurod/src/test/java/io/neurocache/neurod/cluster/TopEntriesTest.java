package io.neurocache.neurod.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopEntriesTest {
    private static final CacheObject OBJECT =
            new CacheObject(1, ByteString.wrap(new byte[CacheObject.HASH_BYTES]), 0);

    /**
     * Returns an entry whose key and hit count are the given number. No node holds the odd-numbered
     * entries.
     */
    private static CacheEntry entry(int number) {
        List<Integer> edges = number % 2 == 0 ? List.of(1) : List.of();
        return new CacheEntry(ByteString.utf8("" + number), OBJECT, number, 1, 0, 0, edges, false);
    }

    private static FakeClusterAccess catalog(int size) {
        return new FakeClusterAccess() {
            @Override
            public void listCacheEntries(
                    ByteString after, int limit, Consumer<List<CacheEntry>> callback) {
                int first = after.length() == 0 ? 0 : Integer.parseInt(after.text()) + 1;
                callback.accept(
                        IntStream.range(first, size)
                                .limit(limit)
                                .mapToObj(TopEntriesTest::entry)
                                .toList());
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"0, true", "100002, true", "100003, false"})
    void anyMatchExaminesAllHeldEntries(int hits, boolean isFound) {
        assertThat(TopEntries.anyMatch(catalog(101_000), entry -> entry.accessCount() == hits))
                .isCompletedWithValue(isFound);
    }

    @ParameterizedTest
    @CsvSource({"a", "z"})
    void aTieIsNotDecidedByASecret(String secret) {
        String victim = "/?token=" + secret;
        List<CacheEntry> entries =
                Stream.of(victim, "/?token=m&x")
                        .sorted()
                        .map(ByteString::utf8)
                        .map(key -> new CacheEntry(key, OBJECT, 1, 1, 0, 0, List.of(1), false))
                        .toList();
        var catalog =
                new FakeClusterAccess() {
                    @Override
                    public void listCacheEntries(
                            ByteString after, int limit, Consumer<List<CacheEntry>> callback) {
                        callback.accept(entries);
                    }
                };
        List<CacheEntry> result = new ArrayList<>();
        new TopEntries(catalog, 1, CacheEntry::accessCount).find((best, _) -> result.addAll(best));
        assertThat(result).extracting(entry -> entry.key().text()).containsExactly(victim);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "2500, 2498 2496 true", "200000, 99998 99996 false"})
    void ranksTheHeldEntriesOfAtMostAHundredPages(int size, String expected) {
        List<String> result = new ArrayList<>();
        new TopEntries(catalog(size), 2, CacheEntry::accessCount)
                .find((best, isComplete) -> {
                    best.forEach(entry -> result.add(entry.key().text()));
                    result.add(isComplete.toString());
                });
        assertEquals(expected, String.join(" ", result));
    }
}
