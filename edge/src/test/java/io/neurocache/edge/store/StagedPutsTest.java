package io.neurocache.edge.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.catalog.ObjectCatalog;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.eviction.LruPolicy;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.insight.EvictionListener;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens to a staged object if the outcome of its purge is unknown. */
class StagedPutsTest {
    private static final String KEY = "img/k";
    private static final byte[] BODY = "the body".getBytes(ISO_8859_1);
    private static final long INDEX = 5;

    @TempDir Path folder = Path.of("");

    private final ActivePurges activePurges = new ActivePurges(64);
    private final Instant now = Instant.now();

    @SuppressWarnings("NullAway.Init") // by open
    private ResponseStore store;

    @SuppressWarnings("NullAway.Init") // by open
    private Variants variants;

    @SuppressWarnings("NullAway.Init") // by open
    private StagedPuts stagedPuts;

    private Instant clock = now;

    @BeforeEach
    void open() throws IOException {
        store =
                ResponseStore.open(
                        SlabConfig.of(folder.resolve("slab"), 16 << 20),
                        LruPolicy::new,
                        EvictionListener.NONE,
                        new EdgeCounters());
        variants = new Variants(store, 8, EdgeEnvironment.real());
        stagedPuts = new StagedPuts(store, variants, () -> clock);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private void put(byte[] slabKey, byte[] body) {
        Freshness freshness =
                new Freshness(
                        now.toEpochMilli(),
                        0,
                        600_000,
                        0,
                        0,
                        false,
                        false,
                        Freshness.Source.EXPLICIT);
        byte[] head =
                StoredHead.encode(
                        StoredHead.Provenance.UPLOAD,
                        0,
                        200,
                        freshness,
                        0,
                        Fields.of("Cache-Tag", "t"));
        ObjectWriter writer = store.headlessWriter(slabKey, body.length);
        assertEquals(WriteResult.OK, writer.write(Unpooled.wrappedBuffer(body)));
        long handle = writer.commit(head);
        assertNotEquals(Slab.NONE, handle);
        if (StoredKey.isPut(slabKey)) {
            store.slab().stage(handle);
        }
        store.slab().release(handle);
    }

    private void stagePut() {
        put(StoredKey.ofPut(KEY.getBytes(ISO_8859_1), 2), BODY);
        stagedPuts.add(KEY);
    }

    private static ObjectCatalog.Known known(byte[] body, boolean isHere) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(body);
        ObjectCatalog.Content content =
                new ObjectCatalog.Content(body.length, ReprDigest.ofSha256(hash), 0);
        return new ObjectCatalog.Known(KEY, content, List.of(isHere ? 1 : 2), isHere, INDEX);
    }

    @Test
    void aFetchedObjectInTheCatalogIsNotTheStagedOne() throws Exception {
        stagePut();
        ObjectCatalog.Known known = known(BODY, true);
        ObjectCatalog.Known filled =
                new ObjectCatalog.Known(KEY, known.content(), known.holders(), true, 0);
        assertFalse(resolves(List.of(filled)));
        assertTrue(stagedPuts.isStaged(KEY));
    }

    private boolean resolves(List<ObjectCatalog.Known> known) {
        stagedPuts.beginResolving();
        return stagedPuts.resolve(known, activePurges).equals(List.of(KEY));
    }

    /** Returns the keys to resolve. */
    private List<String> keys() {
        List<String> keys = stagedPuts.beginResolving();
        stagedPuts.cancelResolving();
        return keys;
    }

    /** Returns the index of the object under the key; -1 if there is none. */
    private long asOfIndex() {
        long handle = store.acquire(KEY.getBytes(ISO_8859_1));
        if (handle == Slab.NONE) {
            return -1;
        }
        StoredHead head = StoredHead.read(store.slab().meta(handle));
        store.slab().release(handle);
        return head == null ? -1 : head.asOfIndex();
    }

    @Test
    void anObjectInTheCatalogIsPublishedAsOfItsPurge() throws Exception {
        stagePut();
        assertTrue(resolves(List.of(known(BODY, true))));
        assertEquals(INDEX, asOfIndex());
        assertFalse(stagedPuts.isStaged(KEY));
        assertEquals(List.of(), keys());
        assertEquals(1, store.slab().stats().objects());
    }

    @Test
    void anObjectThatIsNotInTheCatalogIsDroppedAfterATimeout() throws Exception {
        stagePut();
        assertFalse(resolves(List.of()));
        assertFalse(resolves(List.of(known(BODY, false))), "it is another edge's");
        assertFalse(resolves(List.of(known("another".getBytes(ISO_8859_1), true))));
        assertFalse(resolves(List.of(known("the bodY".getBytes(ISO_8859_1), true))));
        assertTrue(stagedPuts.isStaged(KEY));
        clock = now.plus(StagedPuts.DROP_AFTER).plusSeconds(2);
        assertTrue(resolves(List.of()));
        assertFalse(stagedPuts.isStaged(KEY));
        assertEquals(-1, asOfIndex());
        assertEquals(0, store.slab().stats().objects());
    }

    @Test
    void aPublishedObjectIsNotReplaced() throws Exception {
        put(KEY.getBytes(ISO_8859_1), BODY);
        stagePut();
        assertFalse(resolves(List.of(known(BODY, true))), "its purge was not committed");
        assertEquals(0, asOfIndex());
    }

    @Test
    void anObjectCoveredByALaterPurgeIsDropped() throws Exception {
        stagePut();
        activePurges.apply(INDEX + 1, new Purge(Purge.Target.TAGS, List.of("t"), false));
        assertTrue(resolves(List.of(known(BODY, true))));
        assertEquals(-1, asOfIndex());
        assertFalse(stagedPuts.isStaged(KEY));
    }

    @Test
    void aPurgeAfterTheCatalogsReplyIsDetected() throws Exception {
        stagePut();
        assertEquals(List.of(KEY), stagedPuts.beginResolving());
        List<ObjectCatalog.Known> answer = List.of(known(BODY, true));
        variants.purge(KEY, INDEX + 1);
        assertEquals(List.of(KEY), stagedPuts.resolve(answer, activePurges));
        assertEquals(-1, asOfIndex());
        assertFalse(stagedPuts.isStaged(KEY));
        assertEquals(0, variants.purgeTrackers(KEY));
    }

    @Test
    void aKeyWithANewPutInProgressIsSkipped() throws Exception {
        stagePut();
        stagedPuts.beginResolving();
        int place = variants.trackPurges(KEY);
        assertEquals(List.of(), stagedPuts.resolve(List.of(known(BODY, true)), activePurges));
        assertTrue(stagedPuts.isStaged(KEY));
        variants.untrackPurges(KEY, place);
        assertTrue(resolves(List.of(known(BODY, true))));
    }

    @Test
    void aKeyIsSkippedWhileAClientWaits() throws Exception {
        stagePut();
        int place = variants.trackPurges(KEY);
        assertFalse(resolves(List.of(known(BODY, true))));
        variants.untrackPurges(KEY, place);
        assertTrue(resolves(List.of(known(BODY, true))));
    }

    @Test
    void stagedObjectsAreFoundAfterARestart() throws Exception {
        put("other".getBytes(ISO_8859_1), BODY);
        stagePut();
        store.close();
        open();
        assertEquals(List.of(KEY), keys());
        assertTrue(resolves(List.of(known(BODY, true))));
        assertEquals(INDEX, asOfIndex());
    }

    @Test
    void ofConcurrentPutsTheOneInTheCatalogIsPublished() throws Exception {
        byte[] other = "the bodY".getBytes(ISO_8859_1);
        put(StoredKey.ofPut(KEY.getBytes(ISO_8859_1), 0), other);
        stagePut();
        assertFalse(resolves(List.of(known(BODY, true))), "one is left");
        assertEquals(INDEX, asOfIndex());
        clock = now.plus(StagedPuts.DROP_AFTER).plusSeconds(2);
        assertTrue(resolves(List.of(known(BODY, true))));
        assertEquals(1, store.slab().stats().objects());
    }

    @Test
    void aKeyWithoutAStagedObjectIsResolved() {
        stagedPuts.add(KEY);
        assertTrue(resolves(List.of()));
        assertEquals(List.of(), keys());
    }

    @Test
    void theOldestKeysAreDroppedWhenFull() {
        for (int i = 0; i < 1005; i++) {
            stagedPuts.add("k" + i);
        }
        assertEquals(1000, keys().size());
        assertEquals("k5", keys().getFirst());
    }
}
