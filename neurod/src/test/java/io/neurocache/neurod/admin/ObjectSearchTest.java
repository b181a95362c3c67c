package io.neurocache.neurod.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import io.neurocache.neurod.admin.ObjectSearch.Page;
import io.neurocache.neurod.admin.ObjectSearch.Source;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.SynchronousQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectSearchTest {
    /** Returns a node with one object on each page. */
    private static Source node(int id, String... keys) {
        return (from, _) ->
                new Page(
                        List.of(new CachedObject(keys[from - 1], 1, "", 0, 0, List.of(id), false)),
                        from == keys.length ? 0 : from + 1);
    }

    private static Listing search(String after, int limit, Map<Integer, Source> nodes)
            throws InterruptedException {
        return new ObjectSearch(after, limit).run(new TreeMap<>(nodes), Duration.ofMinutes(5));
    }

    private static List<String> copies(Listing listing) {
        return listing.objects().stream().map(each -> each.key() + each.edges()).toList();
    }

    @Test
    void listsEachKeyOnceInOrderWithItsEdges() throws InterruptedException {
        var nodes = Map.of(1, node(1, "d", "b", "c", "b"), 2, node(2, "c", "a", "b"));
        Listing first = search("", 2, nodes);
        assertEquals(List.of("a[2]", "b[1, 2]"), copies(first));
        assertTrue(first.more());
        Listing second = search("b", 2, nodes);
        assertEquals(List.of("c[1, 2]", "d[1]"), copies(second));
        assertFalse(second.more());
        assertEquals(List.of(), second.missingNodes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "z"})
    void neitherTheOrderNorTheCutDependsOnASecret(String secret) throws InterruptedException {
        String victim = "/p?token=" + secret;
        var nodes = new TreeMap<>(Map.of(1, node(1, "/p?token=m&x", victim, "/p?token=m&y")));
        Listing listing = ObjectSearch.hidingSecrets(2).run(nodes, Duration.ofMinutes(5));
        assertEquals(List.of(victim + "[1]", "/p?token=m&x[1]"), copies(listing));
    }

    @Test
    void keysThatDifferOnlyInTheirSecretsAreCountedSeparately() throws InterruptedException {
        var nodes = new TreeMap<>(Map.of(1, node(1, "/?pin=1", "/?pin=2"), 2, node(2, "/?pin=1")));
        Listing listing = ObjectSearch.hidingSecrets(9).run(nodes, Duration.ofMinutes(5));
        assertEquals(Set.of("/?pin=1[1, 2]", "/?pin=2[1]"), Set.copyOf(copies(listing)));
    }

    @Test
    void dropsWhatAPeerSendsBecauseItIgnoresTheSearch() throws Exception {
        Source peer = node(2, "lamp", "chair").only(NameSearch.of("lamp")::matches);
        assertEquals(List.of("lamp[2]"), copies(search("", 9, Map.of(2, peer))));
    }

    @Test
    void forgedSizesDoNotOverflowTheirSum() {
        var huge = new CachedObject("a", Long.MAX_VALUE / 3, "", 0, 0, List.of(1, 2), false);
        var listing = new Listing(List.of(huge, huge), false, List.of());
        assertEquals(Long.MAX_VALUE, CatalogApi.count(listing).bytes());
    }

    @Test
    void aNodeLearnsWhichKeysAreNoLongerNeeded() throws InterruptedException {
        List<String> bounds = new ArrayList<>();
        Source keys = node(1, "c", "d", "b", "a");
        search(
                "",
                1,
                Map.of(
                        1,
                        (from, before) -> {
                            bounds.add(before);
                            return keys.read(from, before);
                        }));
        assertEquals(List.of("", "", "d", "c"), bounds);
    }

    @Test
    void longKeysEndAPageEarlyWithoutAGap() throws InterruptedException {
        String tail = "x".repeat(1 << 20);
        Listing listing = search("", 10, Map.of(1, node(1, "b" + tail, "a" + tail, "c")));
        assertEquals(1, listing.objects().size());
        assertTrue(listing.more());
    }

    @Test
    void reportsAFailedNode() throws InterruptedException {
        Source failing =
                (_, _) -> {
                    throw new IOException("refused");
                };
        Listing listing = search("", 10, Map.of(1, failing, 2, node(2, "a")));
        assertEquals(List.of("a[2]"), copies(listing));
        assertEquals(List.of(1), listing.missingNodes());
    }

    @Test
    void reportsANodeThatTimesOut() throws InterruptedException {
        Source silent = (_, _) -> new SynchronousQueue<Page>().take();
        Listing listing =
                new ObjectSearch("", 10)
                        .run(new TreeMap<>(Map.of(7, silent)), Duration.ofMillis(10));
        assertEquals(List.of(7), listing.missingNodes());
    }
}
