package io.neurocache.neurod.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.TouchedObject;
import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class RaftCatalogTest {
    private static final byte[] HASH = new byte[CacheObject.HASH_BYTES];
    private static final ObjectCatalog.Content CONTENT =
            new ObjectCatalog.Content(5, ReprDigest.ofSha256(HASH), 1_900_000_000);

    private final List<Request> requests = new ArrayList<>();
    private Reply reply = new Reply.Written(9);

    private final RaftCatalog catalog = new RaftCatalog(new Server(), 2);

    /** A server whose catalog has every requested key, on members 1 and 3. */
    private final class Server extends FakeClusterAccess {
        private static CacheEntry entry(ByteString key, int... edges) {
            return new CacheEntry(
                    key,
                    new CacheObject(5, ByteString.wrap(HASH), 1_900_000_000),
                    1,
                    7,
                    7,
                    6,
                    81,
                    edges);
        }

        @Override
        public void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback) {
            callback.accept(keys.stream().map(key -> entry(key, 1, 3)).toList());
        }

        @Override
        public void listCacheEntries(
                ByteString prefix,
                ByteString after,
                int limit,
                Consumer<List<CacheEntry>> callback) {
            callback.accept(List.of(entry(ByteString.utf8(after.length() + "/" + limit), 1, 2)));
        }

        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            requests.add(request.apply(4));
            callback.accept(reply);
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
                List.of(
                        List.of(
                                new ObjectCatalog.Known(
                                        key, CONTENT, List.of(1, 3), false, 6, 81))),
                results(callback -> catalog.locate(List.of(key), callback)));
        assertEquals(
                List.of(
                        List.of(
                                new ObjectCatalog.Known(
                                        "1/5", CONTENT, List.of(1, 2), true, 6, 81))),
                results(callback -> catalog.list("x", 5, callback)));
    }

    @Test
    void reportsCarryTheMembersId() {
        List<Boolean> accepted = new ArrayList<>();
        catalog.place(
                5, List.of(new ObjectCatalog.Held("a", CONTENT)), List.of("b"), accepted::add);
        catalog.touch(List.of(new ObjectCatalog.Use("a", 3)), accepted::add);
        reply = new Reply.Failed(ErrorCode.OVERLOADED, "later");
        catalog.touch(List.of(new ObjectCatalog.Use("a", 3)), accepted::add);
        assertEquals(List.of(true, true, false), accepted);
        EdgeRequest.Place place = assertInstanceOf(EdgeRequest.Place.class, requests.get(0));
        assertEquals(2, place.member());
        assertEquals(5, place.applied());
        assertEquals(ByteString.utf8("a"), place.placed().getFirst().key());
        assertEquals(1_900_000_000, place.placed().getFirst().object().expires());
        assertEquals(List.of(ByteString.utf8("b")), place.removed());
        EdgeRequest.Touch touch = assertInstanceOf(EdgeRequest.Touch.class, requests.get(1));
        assertEquals(List.of(new TouchedObject(ByteString.utf8("a"), 3)), touch.touched());
    }

    @Test
    void anInvalidKeyDoesNotBlockTheReportOfOthers() {
        List<Boolean> accepted = new ArrayList<>();
        String bad = "host/\u0007";
        catalog.place(
                5,
                List.of(new ObjectCatalog.Held(bad, CONTENT), new ObjectCatalog.Held("a", CONTENT)),
                List.of("x".repeat(17_000), "b"),
                accepted::add);
        catalog.touch(
                List.of(new ObjectCatalog.Use(bad, 3), new ObjectCatalog.Use("a", 2)),
                accepted::add);
        catalog.place(5, List.of(), List.of(bad), accepted::add);
        assertEquals(List.of(true, true, true), accepted);
        assertEquals(2, requests.size());
        EdgeRequest.Place place = assertInstanceOf(EdgeRequest.Place.class, requests.get(0));
        assertEquals(1, place.placed().size());
        assertEquals(List.of(ByteString.utf8("b")), place.removed());
        assertEquals(
                1, assertInstanceOf(EdgeRequest.Touch.class, requests.get(1)).touched().size());
    }
}
