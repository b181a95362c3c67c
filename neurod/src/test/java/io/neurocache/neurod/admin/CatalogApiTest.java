package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.edge.insight.CacheInspector;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CatalogApiTest {
    private final FakeCatalog source = new FakeCatalog();
    private final CatalogApi catalogApi = new CatalogApi(source);

    /** A catalog in memory, in key order. */
    private static final class FakeCatalog extends FakeClusterAccess {
        final TreeMap<String, CacheEntry> entries = new TreeMap<>();
        int pages;

        @Override
        public void listCacheEntries(
                ByteString prefix,
                ByteString after,
                int limit,
                Consumer<List<CacheEntry>> callback) {
            pages++;
            callback.accept(
                    entries.tailMap(text(after), false).values().stream()
                            .filter(entry -> text(entry.key()).startsWith(text(prefix)))
                            .limit(limit)
                            .toList());
        }

        @Override
        public void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback) {
            List<CacheEntry> found = new ArrayList<>();
            for (ByteString key : keys) {
                CacheEntry entry = entries.get(text(key));
                if (entry != null) {
                    found.add(entry);
                }
            }
            callback.accept(found);
        }

        void add(String key, long requests, long expires) {
            add(key, requests, 100, expires, 1, 3);
        }

        void add(String key, long requests, long size, long expires, int... edges) {
            ByteString hash = ByteString.wrap(new byte[CacheObject.HASH_BYTES]);
            CacheObject object = new CacheObject(size, hash, expires);
            entries.put(
                    key, new CacheEntry(ByteString.utf8(key), object, requests, 0, 0, 0, 0, edges));
        }
    }

    /** A cache with one object or none. */
    private record OneObject(String name, @Nullable StoredObject stored) implements CacheInspector {

        @Override
        public @Nullable StoredObject find(String asked) {
            return name.equals(asked) ? stored : null;
        }

        @Override
        public InUse inUse() {
            return InUse.NOTHING;
        }
    }

    private static String text(ByteString byteString) {
        return new String(byteString.array(), UTF_8);
    }

    private String top(int limit) {
        List<Object> results = new ArrayList<>();
        catalogApi.top(limit, results::add);
        assertEquals(1, results.size());
        return AdminJson.write(results.getFirst());
    }

    private String object(String name, CacheInspector.@Nullable StoredObject here) {
        List<Object> results = new ArrayList<>();
        catalogApi.object(
                List.of(name),
                new OneObject(name, here),
                results::add,
                () -> results.add("missing"));
        return AdminJson.write(results.getFirst());
    }

    private String count(BiConsumer<CatalogApi, Consumer<AdminReply.PurgeCount>> query) {
        List<Object> results = new ArrayList<>();
        query.accept(catalogApi, results::add);
        assertEquals(1, results.size());
        return AdminJson.write(results.getFirst());
    }

    private String countKey(String key) {
        List<String> purged = CacheKey.keysCoveredBy(CacheKey.withoutScheme(key));
        return count((api, callback) -> api.countKeys(purged, callback));
    }

    private String countPrefix(String prefix) {
        return count((api, callback) ->
                api.countPrefixes(
                        CacheKey.keysCoveredBy(CacheKey.withoutScheme(prefix)), callback));
    }

    @Test
    void countsAKeyOnEveryEdge() {
        source.add("https://example.com/a", 1, 70, 1, 3, 2);
        String once = "{\"objects\":1,\"bytes\":140,\"edges\":[2,3],\"complete\":true}";
        assertEquals(once, countKey("//example.com/a"));
        assertEquals(once, countKey("http://Example.com:80/a"), "a purge ignores the scheme");
        String none = "{\"objects\":0,\"bytes\":0,\"edges\":[],\"complete\":true}";
        assertEquals(none, countKey("example.com"));
    }

    @Test
    void countsOnlyKeysWithThePrefix() {
        source.add("ima", 1, 1_000, 1, 1);
        source.add("img", 1, 1, 1, 1);
        source.add("img/a", 1, 10, 1, 1, 2);
        source.add("img/é", 1, 100, 1, 4);
        source.add("img/nowhere", 1, 1_000, 1);
        source.add("imh", 1, 1_000, 1, 5);
        assertEquals(
                "{\"objects\":3,\"bytes\":121,\"edges\":[1,2,4],\"complete\":true}",
                countPrefix("img"));
        assertEquals(1, source.pages);
        source.add("http://example.com/a", 1, 1, 1, 1);
        source.add("https://example.com/", 1, 10, 1, 2);
        source.add("https://example.com/a", 1, 100, 1, 3);
        assertEquals(
                "{\"objects\":3,\"bytes\":111,\"edges\":[1,2,3],\"complete\":true}",
                countPrefix("https://example.com/"));
    }

    @Test
    void countsAPrefixPageByPageUpToTheLimit() {
        for (int i = 0; i < 2_500; i++) {
            source.add("a/%06d".formatted(i), i, 1, 1, 1);
        }
        source.add("b", 1, 1, 1, 1);
        assertTrue(countPrefix("a/").startsWith("{\"objects\":2500,"));
        assertEquals(3, source.pages);
        for (int i = 2_500; i < 100_500; i++) {
            source.add("a/%06d".formatted(i), i, 1, 1, 1);
        }
        assertEquals(
                "{\"objects\":100000,\"bytes\":100000,\"edges\":[1],\"complete\":false}",
                countPrefix("a/"));
    }

    @Test
    void aForgedSizeDoesNotOverflowTheSum() {
        for (int i = 0; i < 10; i++) {
            source.add("a" + i, 1, Long.MAX_VALUE, 1, 1, 2, 3);
        }
        assertTrue(countPrefix("a").contains("\"bytes\":" + (30L << 40) + ","), countPrefix("a"));
    }

    @Test
    void anEmptyCatalogIsAnEmptyList() {
        assertEquals("{\"objects\":[],\"complete\":true}", top(3));
    }

    @Test
    void theMostRequestedObjectsComeFirst() {
        source.add("a", 5, 1);
        source.add("b", 9, 1);
        source.add("c", 1, 1);
        String json = top(2);
        assertTrue(
                json.startsWith(
                        "{\"objects\":[{\"key\":\"b\",\"size\":100,\"requests\":9,\"expires_ms\":1000,"
                            + "\"sha256\":\"000"),
                json);
        assertTrue(json.indexOf("\"key\":\"a\"") > json.indexOf("\"key\":\"b\""), json);
        assertTrue(!json.contains("\"key\":\"c\""), json);
        assertTrue(json.endsWith("\"edges\":[1,3]}],\"complete\":true}"), json);
    }

    @Test
    void scansManyPagesAndMarksAnIncompleteResult() {
        for (int i = 0; i < 2_500; i++) {
            source.add("%06d".formatted(i), i, 1);
        }
        assertTrue(top(1).contains("\"key\":\"002499\""));
        assertEquals(3, source.pages);
        for (int i = 2_500; i < 101_000; i++) {
            source.add("%06d".formatted(i), i, 1);
        }
        assertTrue(top(1).endsWith("\"complete\":false}"));
    }

    @Test
    void clampsAnExpirationThatOverflowsMilliseconds() {
        source.add("a", 1, Long.MAX_VALUE);
        assertTrue(top(1).contains("\"expires_ms\":9223372036854775000,"), top(1));
    }

    @Test
    void escapesAHostileKey() {
        source.add("<img src=x onerror=1>\"\n", 1, 1);
        assertTrue(top(1).contains("\"key\":\"<img src=x onerror=1>\\\"\\n\""), top(1));
    }

    @Test
    void anObjectHasTheStateOfItsLocalCopy() {
        source.add("https://example.com/a", 1, 1);
        String json =
                object("https://example.com/a", new CacheInspector.StoredObject(true, 77, 100));
        assertTrue(json.startsWith("{\"key\":\"https://example.com/a\",\"size\":100,"), json);
        assertTrue(
                json.endsWith(
                        "\"edges\":[1,3],\"here\":{\"fresh\":true,\"stored\":77,\"bytes\":100}}"),
                json);
        assertTrue(
                object("https://example.com/a", null).endsWith("\"edges\":[1,3],\"here\":null}"));
    }

    @Test
    void findsAnObjectThatOnlyThisEdgeHas() {
        assertEquals(
                "{\"key\":\"a\",\"here\":{\"fresh\":false,\"stored\":77,\"bytes\":3}}",
                object("a", new CacheInspector.StoredObject(false, 77, 3)));
        assertEquals("\"missing\"", object("a", null));
    }
}
