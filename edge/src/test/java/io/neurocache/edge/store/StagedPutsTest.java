package io.neurocache.edge.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.Cluster.PendingNode;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.StagedPuts.Result;
import io.neurocache.edge.store.StagedPuts.Staged;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.SharedCatalog;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a staged upload is resolved, even if the node that holds it is never notified. */
@SuppressWarnings("NullAway.Init") // Initialized by open().
@Tag("long")
class StagedPutsTest {
    private static final String KEY = "img/k";
    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration LONG = StagedPutResolver.DROP_AFTER.plus(SOON);

    @TempDir Path folder;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FakeCluster cluster =
            new FakeCluster((index, purge) -> this.objects.apply(index, purge));
    private final ObjectCatalog catalog = new SharedCatalog().of(1, cluster);
    private ResponseStore store;
    private StoredObjects objects;
    private StagedPutResolver resolver;

    @BeforeEach
    void open() throws IOException {
        channel.freezeTime();
        var environment = new LoopEnvironment(channel.eventLoop(), Instant.EPOCH, new Random(0));
        EdgeCounters counters = new EdgeCounters();
        SlabConfig config = SlabConfig.of(folder.resolve("slab"), 16 << 20);
        store = ResponseStore.open(config, LruPolicy::new, Unobserved.EVICTIONS, counters);
        objects = new StoredObjects(store, cluster.activePurges(), counters, 8, environment);
        resolver = new StagedPutResolver(objects.stagedPuts(), cluster, catalog, environment);
        resolver.start();
    }

    @AfterEach
    void close() throws IOException {
        resolver.close();
        objects.close();
        assertEquals(0, store.slab().heldObjects());
        store.close();
    }

    @Test
    void catalogPicksAmongConcurrentUploadsAfterRestart() throws IOException {
        stage(1, "one");
        stage(2, "two");
        commit(2);
        commit(1);
        restart();

        pass(LONG);

        assertEquals("one", published());
        assertEquals(1, store.slab().stats().objects());
    }

    @Test
    void uploadSurvivesPurgeOfTheSlicesItReplaced() throws IOException {
        stage(1, "one");
        commit(1);
        pass(SOON);
        assertEquals("one", published());

        objects.apply(20, Purges.key(VariantName.of(KEY, 0, VaryKey.ANY)));

        assertEquals("one", published());
    }

    @Test
    void purgeDoesNotFindAnUncommittedUploadAfterACrash() throws IOException {
        stage(1, "one");
        restart();

        assertEquals(0, objects.apply(20, Purges.key(KEY)));
        assertEquals(0, objects.apply(21, Purges.key(KEY)));
    }

    @Test
    void onePurgeFindsAnUploadThatWasReadAfterARestart() throws IOException {
        stage(1, "one");
        commit(1);
        restart();
        Objects.requireNonNull(objects.stagedPuts().acquire(KEY, 1)).close();

        assertEquals(1, objects.apply(20, Purges.key(KEY)));
        assertEquals(0, objects.apply(21, Purges.key(KEY)));
    }

    @Test
    void publishingWaitsForNodesThatMayServeTheOldVersion() throws IOException {
        stage(1, "one");
        cluster.cutOff(new PendingNode(7, 8000, 0));
        commit(1);
        pass(LONG);
        assertNull(published());

        cluster.cutOff(new PendingNode(7, 0, 3_600_000));
        pass(SOON);
        assertEquals("one", published());
    }

    @Test
    void dropsAnUncommittedUploadOnTimeoutOnlyWithALease() {
        stage(1, "one");
        pass(StagedPutResolver.DROP_AFTER.minus(SOON));
        cluster.loseLease(0);
        pass(LONG);
        assertTrue(objects.stagedPuts().isStaged(KEY));

        cluster.regainLease();
        pass(SOON);
        assertFalse(objects.stagedPuts().isStaged(KEY));
        assertEquals(0, store.slab().stats().objects());
    }

    /** Otherwise the removal of another version is not reported, and reads wait for it. */
    @Test
    void unlistedUploadMayBeListedAgainAfterACommit() {
        stage(1, "one");
        cluster.loseLease(0);
        pass(SOON);
        assertTrue(objects.stagedPuts().mayBeListed(KEY));

        cluster.regainLease();
        pass(SOON);
        assertFalse(objects.stagedPuts().mayBeListed(KEY));

        commit(1);
        assertTrue(objects.stagedPuts().mayBeListed(KEY));
    }

    @Test
    void anUploadIsKeptWhileItsPutIsRunning() {
        stage(1, "one").setAttended(true);
        pass(LONG);
        assertTrue(objects.stagedPuts().isStaged(KEY));
    }

    @Test
    void laterPurgeWinsOverTheCatalogEntry() throws IOException {
        for (Purge purge :
                List.of(Purges.key(KEY), new Purge(Purge.Target.TAGS, List.of("t"), false))) {
            stage(1, "one");
            commit(1);
            cluster.apply(purge);
            pass(SOON);

            assertNull(published());
            assertFalse(objects.stagedPuts().isStaged(KEY));
        }
    }

    @Test
    void olderUploadDoesNotReplaceAnUnappliedNewerOne() throws IOException {
        Staged earlier = stage(1, "one");
        assertEquals(Result.PUBLISHED, resolver.publish(stage(2, "two"), 21));
        assertEquals(Result.SUPERSEDED, resolver.publish(earlier, 20));
        assertEquals("two", published());
    }

    /** A deletion that was applied before the restart may not be replayed afterwards. */
    @Test
    void afterARestartOnlyTheCatalogPublishes() throws IOException {
        stage(1, "one");
        restart();
        Staged recovered = Objects.requireNonNull(objects.stagedPuts().find(KEY, 1));

        assertEquals(Result.STAGED, resolver.publish(recovered, 11));
        assertNull(published());
    }

    @Test
    void publishesAnUploadNewerThanForgottenPurges() throws IOException {
        stage(1, "one");
        objects.discardBefore(cluster.appliedIndex());
        restart();
        commit(1);
        pass(SOON);
        assertThat(published()).isEqualTo("one");
    }

    @Test
    void dropsAnUploadThatAForgottenPurgeMayMatch() throws IOException {
        stage(1, "one");
        commit(1);
        objects.discardBefore(cluster.appliedIndex() + 1);
        restart();
        pass(SOON);
        assertThat(store.slab().stats().objects()).isZero();
    }

    @Test
    void theNumberOfStagedUploadsIsLimited() {
        for (int i = 0; i < StagedPuts.MAX_STAGED; i++) {
            assertTrue(tryToStage("k" + i, 1, "") != null);
        }
        assertNull(tryToStage(KEY, 1, "one"));
    }

    @Test
    void fetchesDoNotEvictUploadsEvenAfterRestart() throws IOException {
        resolver.publish(stage(1, "one"), 11);
        stage(2, "two");
        restart();

        for (int i = 0; i < 400; i++) {
            SlabWriter writer = write("fetched" + i, "x".repeat(100_000));
            store.slab().release(writer.commit(meta()));
        }

        assertEquals("one", published());
        Objects.requireNonNull(objects.stagedPuts().acquire(KEY, 2)).close();
    }

    @Test
    void uploadsThatFillMoreThanHalfOfTheSlabAreEvicted() throws IOException {
        resolver.publish(stage(1, "one"), 11);
        for (int i = 0; i < 400; i++) {
            Staged staged = Objects.requireNonNull(tryToStage("k" + i, 1, "x".repeat(100_000)));
            assertEquals(Result.PUBLISHED, resolver.publish(staged, 11));
        }
        assertNull(published());
    }

    private Staged stage(long version, String body) {
        return Objects.requireNonNull(tryToStage(KEY, version, body));
    }

    private @Nullable Staged tryToStage(String key, long version, String body) {
        return objects.stagedPuts().stage(key, version, write(key, body), meta());
    }

    private SlabWriter write(String key, String body) {
        SlabWriter writer = store.slab().writer(key.getBytes(ISO_8859_1), body.length());
        assertEquals(WriteResult.OK, writer.write(ByteBuffer.wrap(body.getBytes(ISO_8859_1))));
        return writer;
    }

    private static byte[] meta() {
        Fields fields = Fields.of("Cache-Tag", "t");
        Freshness freshness =
                Freshness.ofUpload(new ResponseHead(200, fields), new ResponseTimes(0, 0));
        return StoredHead.encodeUpload(freshness, 0, fields, TagHashes.of(fields));
    }

    private void commit(long version) {

        catalog.supersede(new ObjectCatalog.Held(KEY, 3, 0, 1000), version, List.of(), _ -> {});
    }

    private @Nullable String published() throws IOException {
        long handle = store.slab().acquire(KEY.getBytes(ISO_8859_1));
        if (handle == Slab.NONE) {
            return null;
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        store.copyBody(handle, body::write);
        store.slab().release(handle);
        return body.toString(ISO_8859_1);
    }

    private void restart() throws IOException {
        close();
        open();
    }

    private void pass(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 100) {
            channel.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
    }
}
