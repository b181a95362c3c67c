package io.neurocache.neurod.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RaftCatalogTest {
    private static final byte[] HASH = {0, 0, 1, 2};

    private final RaftCatalog catalog = new RaftCatalog(new Server(), 2);

    /** A server whose catalog has every requested key, on members 1 and 3. */
    private static final class Server extends FakeClusterAccess {
        private static CacheEntry entry(ByteString key, Integer... edges) {
            return new CacheEntry(
                    key,
                    new CacheObject(5, ByteString.wrap(HASH), 1_900_000_000),
                    1,
                    7,
                    6,
                    81,
                    List.of(edges),
                    false);
        }

        @Override
        public void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback) {
            callback.accept(keys.stream().map(key -> entry(key, 1, 3)).toList());
        }
    }

    private static List<Object> results(Consumer<Consumer<List<ObjectCatalog.Known>>> query) {
        List<Object> results = new ArrayList<>();
        query.accept(results::add);
        return results;
    }

    @Test
    void convertsCatalogEntries() {
        String key = "host/\u00e9";
        assertEquals(
                List.of(List.of(new ObjectCatalog.Known(key, 5, List.of(1, 3), 6, 81, false))),
                results(callback -> catalog.locate(List.of(key), callback)));
        assertEquals(
                ByteString.wrap(HASH),
                RaftCatalog.placed(new ObjectCatalog.Held(key, 5, 0x102, 0), 0).object().hash());
    }
}
