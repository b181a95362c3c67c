package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CatalogTest {
    private final HeapTable table = new HeapTable();
    private final Catalog catalog = new Catalog(table);

    private static CacheObject object(int version) {
        byte[] hash = new byte[4];
        hash[0] = (byte) version;
        return new CacheObject(1000, ByteString.wrap(hash), 60);
    }

    private void place(long index, int member, int version, String... keys) {
        List<PlacedObject> placed = new ArrayList<>();
        for (String key : keys) {
            placed.add(new PlacedObject(ByteString.utf8(key), object(version), 1));
        }
        catalog.place(index, new EdgeRequest.Place(0, member, index - 1, placed, List.of()));
    }

    private void remove(long index, int member, String key) {
        catalog.place(
                index,
                new EdgeRequest.Place(
                        0, member, index - 1, List.of(), List.of(ByteString.utf8(key))));
    }

    private void put(long index, int member, int version, String key) {
        PlacedObject placed = new PlacedObject(ByteString.utf8(key), object(version), 1);
        catalog.supersede(index, new EdgeRequest.Supersede(0, member, placed, version, List.of()));
    }

    /** Applies a member's report of an object that it saw at an applied index. */
    private void place(long index, int member, long applied, int version, String key) {
        PlacedObject placed = new PlacedObject(ByteString.utf8(key), object(version), 1);
        catalog.place(index, new EdgeRequest.Place(0, member, applied, List.of(placed), List.of()));
    }

    private void tellGone(long index, int member, long applied, String key) {
        List<ByteString> removed = List.of(ByteString.utf8(key));
        catalog.place(index, new EdgeRequest.Place(0, member, applied, List.of(), removed));
    }

    private CacheEntry entry(String key) {
        return Objects.requireNonNull(catalog.get(ByteString.utf8(key)), key);
    }

    private List<Integer> edges(String key) {
        CacheEntry entry = catalog.get(ByteString.utf8(key));
        return entry == null ? List.of() : entry.edges();
    }

    private List<String> keys(String after) {
        List<String> keys = new ArrayList<>();
        catalog.scan(
                ByteString.utf8(after),
                entry -> entry.edges().isEmpty() || keys.add(text(entry.key())));
        return keys;
    }

    private static String text(ByteString byteString) {
        return new String(byteString.array(), UTF_8);
    }

    @Test
    void tracksWhichEdgesHoldAnObject() {
        place(1, 3, 1, "a");
        place(2, 1, 1, "a", "b");
        place(3, 1, 1, "a");
        assertEquals(List.of(1, 3), edges("a"));
        remove(4, 2, "a");
        remove(5, 3, "a");
        assertEquals(List.of(1), edges("a"));
        remove(6, 1, "a");
        assertNull(catalog.get(ByteString.utf8("a")));
        assertEquals(1, catalog.count());
        assertEquals(1, table.size());
    }

    @Test
    void aPageKeepsItsHitsAndEdgesWhenItsBodyChanges() {
        place(1, 1, 1, "a");
        place(3, 2, 2, "a");
        CacheEntry entry = entry("a");
        assertEquals(List.of(1, 2), entry.edges());
        assertEquals(2, entry.accessCount());
        assertEquals(object(2), entry.object());
    }

    @Test
    void ignoresObservationsFromBeforeAPut() {
        put(3, 1, 1, "a");
        place(4, 2, 1, "a");
        put(6, 1, 2, "a");
        // Both nodes observed the object before the second PUT, but their reports arrive after it.
        place(7, 1, 5, 1, "a");
        place(8, 2, 4, 1, "a");
        tellGone(9, 1, 5, "a");
        assertEquals(object(2), entry("a").object());
        assertEquals(List.of(1), edges("a"));
        // Later observations count.
        place(10, 2, 6, 2, "a");
        tellGone(11, 1, 6, "a");
        assertEquals(List.of(2), edges("a"));
        place(12, 1, 11, 3, "a");
        assertEquals(object(3), entry("a").object());
        assertEquals(0, entry("a").putIndex(), "it was not put");
    }

    @Test
    void ignoresEvenTheSameBodySeenBeforeAPut() {
        put(3, 1, 1, "a");
        place(4, 2, 1, 1, "a");
        assertEquals(List.of(1), edges("a"));
    }

    @Test
    void aPutNamesItsVersionAndAllHolders() {
        PlacedObject placed = new PlacedObject(ByteString.utf8("a"), object(1), 1);
        catalog.supersede(3, new EdgeRequest.Supersede(0, 3, placed, 81, List.of(2L)));
        place(4, 1, 1, "a");
        assertEquals(List.of(1, 2, 3), edges("a"));
        assertEquals(81, entry("a").version());
        assertEquals(3, entry("a").putIndex());
    }

    @Test
    void theSameBodyFromAnOriginDoesNotRenewAnUpload() {
        put(3, 1, 1, "a");
        CacheObject upload = entry("a").object();
        CacheObject fetched = new CacheObject(upload.size(), upload.hash(), upload.expires() + 60);
        PlacedObject placed = new PlacedObject(ByteString.utf8("a"), fetched, 1);
        catalog.place(4, new EdgeRequest.Place(0, 2, 3, List.of(placed), List.of()));
        assertEquals(upload, entry("a").object());
    }

    @Test
    void anExpiryUnlistsAllHoldersButSparesANewerUpload() {
        var expired = List.of(new EdgeRequest.Place.Expired(ByteString.utf8("a"), 3));
        put(3, 1, 1, "a");
        place(4, 2, 1, "a");
        catalog.place(5, new EdgeRequest.Place(0, 1, 4, List.of(), List.of(), expired, List.of()));
        assertEquals(0, catalog.count());

        put(6, 1, 1, "a");
        catalog.place(7, new EdgeRequest.Place(0, 2, 6, List.of(), List.of(), expired, List.of()));
        assertEquals(List.of(1), edges("a"));
    }

    @Test
    void originFetchDoesNotReviveALostUpload() {
        put(3, 1, 1, "a");
        catalog.setMembers(Configuration.of(List.of(2)));
        place(4, 2, 3, 1, "a");
        assertEquals(0, entry("a").putIndex());
    }

    @Test
    void acceptsReportsWithoutAppliedIndex() {
        put(3, 1, 1, "a");
        place(4, 2, Long.MAX_VALUE, 2, "a");
        assertEquals(List.of(2), edges("a"));
    }

    @Test
    void marksPutsOfKeysOfAnyLength() {
        String longOne = "x".repeat(5000);
        put(3, 1, 1, longOne);
        place(4, 7, 1, longOne);
        assertEquals(List.of(1, 7), edges(longOne));
        assertEquals(3, entry(longOne).putIndex());
        assertEquals(ByteString.utf8(longOne), entry(longOne).key());
        assertEquals(1, catalog.count());
    }

    @Test
    void sumsAccessCounts() {
        place(1, 1, 1, "a");
        place(2, 1, 1, "a");
        // Apply the entry again, as happens after the disk was full.
        place(2, 1, 1, "a");
        assertEquals(2, entry("a").accessCount());
    }

    @Test
    void onlyHardPurgesRemoveEntries() {
        place(1, 1, 1, "a", "b", "c");
        List<ByteString> a = List.of(ByteString.utf8("a"));
        catalog.purge(2, new EdgeRequest.Purge(0, EdgeRequest.Purge.Target.KEYS, a, true));
        assertEquals(List.of("a", "b", "c"), keys(""));
        catalog.purge(3, new EdgeRequest.Purge(0, EdgeRequest.Purge.Target.KEYS, a, false));
        assertEquals(List.of("b", "c"), keys(""));
        catalog.purge(4, new EdgeRequest.Purge(0, EdgeRequest.Purge.Target.ALL, List.of(), false));
        assertEquals(List.of(), keys(""));
        assertEquals(List.of(), edges("b"));
        place(5, 2, 1, "b");
        assertEquals(List.of("b"), keys(""));
        assertEquals(List.of(2), edges("b"));
        assertEquals(1, entry("b").accessCount());
        assertEquals(2, catalog.count());
        // Any member may remove an entry without nodes.
        remove(6, 3, "c");
        remove(7, 3, "b");
        assertEquals(1, catalog.count());
    }

    @Test
    void listsKeysOfAnyLengthInOrder() {
        String longOne = "x".repeat(5000);
        String other = "x".repeat(4999) + "y";
        place(1, 1, 1, longOne, other, "x", "w", "xa");
        assertEquals(List.of(1), edges(longOne));
        assertEquals(List.of(1), edges(other));
        assertNull(catalog.get(ByteString.utf8("x".repeat(4998))));
        assertEquals(5, catalog.count());
        assertEquals(Set.of(longOne, other), Set.copyOf(keys("xa")));
        assertEquals(List.of("xa"), keys("x").stream().filter(k -> k.length() < 9).toList());
    }

    private static void placeLogo(Rig rig, int member) {
        rig.ask(
                "{\"id\":1,\"op\":\"place\",\"member\":%d,\"applied\":99,\"placed\":[[\"logo\",1,\"%s\",1,1]],\"removed\":[]}"
                        .formatted(member, "00".repeat(4)));
    }

    private static List<Integer> edgesOfLogo(Rig rig) {
        return rig.machine.cacheEntries(List.of(ByteString.utf8("logo"))).getFirst().edges();
    }

    @Test
    void removedMembersHoldNothing() {
        Rig rig = new Rig();
        rig.reconfigure(Configuration.of(List.of(7, 8, 9)));
        placeLogo(rig, 8);
        placeLogo(rig, 9);
        assertEquals(List.of(8, 9), edgesOfLogo(rig));

        rig.reconfigure(Configuration.of(List.of(7, 9)));
        assertEquals(List.of(9), edgesOfLogo(rig));
        placeLogo(rig, 7);
        rig.reconfigure(Configuration.of(List.of(7, 8, 9)));
        assertEquals(List.of(7, 9), edgesOfLogo(rig), "who comes back holds nothing");
    }

    @Test
    void readsEntriesWithMoreEdgesThanMembers() throws IOException {
        Rig rig = new Rig();
        for (int member = 1; member <= 300; member++) {
            placeLogo(rig, member);
        }
        List<Integer> latest = IntStream.rangeClosed(237, 300).boxed().toList();
        assertEquals(latest, edgesOfLogo(rig));
        rig.reconfigure(Configuration.of(List.of(300)));
        assertEquals(List.of(300), edgesOfLogo(Rig.restored(rig.snapshot())));
    }

    @Test
    void entriesAreInvisibleToClients() {
        Rig rig = new Rig();
        rig.ask("{\"id\":1,\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}");
        rig.ask(
                "{\"id\":1,\"op\":\"place\",\"member\":1,\"applied\":99,\"placed\":[[\"c\",1,\"%s\",1,1]],\"removed\":[]}"
                        .formatted("00".repeat(4)));
        assertEquals(1, rig.machine.keys());
        List<CacheEntry> entries = rig.machine.cacheEntries(ByteString.EMPTY, 10);
        assertEquals(1, entries.size());
        Reply all =
                rig.machine.scan(
                        new KvRequest.Scan(
                                1, ByteString.EMPTY, ByteString.EMPTY, 10, true, Consistency.STALE),
                        0);
        assertEquals(1, ((Reply.Scanned) all).items().size());
    }

    @Test
    void anUploadIsExpendableOnlyWhileEvictionHasLeftItOneCopy() {
        put(1, 1, 1, "a");
        remove(2, 2, "a");
        assertThat(entry("a").isExpendable()).as("n2 had no copy").isFalse();
        place(3, 2, 1, "a");
        place(4, 3, 1, "a");
        remove(5, 3, "a");
        assertThat(entry("a").isExpendable()).as("two copies are left").isFalse();

        remove(6, 2, "a");
        place(7, 1, 1, "a");
        assertThat(entry("a").isExpendable()).isTrue();

        place(8, 2, 1, "a");
        List<ByteString> lost = List.of(ByteString.utf8("a"));
        catalog.place(9, new EdgeRequest.Place(0, 2, 8, List.of(), List.of(), List.of(), lost));
        assertThat(edges("a")).containsExactly(1);
        assertThat(entry("a").isExpendable()).as("a failure is not an eviction").isFalse();
    }
}
