package io.neurocache.neurod.events.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.neurocache.neurod.http.FakeExchange;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
class EventBusTest {
    private static final long NOW = 1_795_348_800_000L;
    private static final long FIRST = NOW * 1_000;
    private static final Clock CLOCK = Clock.fixed(Instant.ofEpochMilli(NOW), ZoneOffset.UTC);
    private static final Pattern ID = Pattern.compile("\nid: ([0-9]+)\n");
    private static final Pattern SEQ = Pattern.compile("\\{\"seq\":([0-9]+),");

    private static final EventBody LEADER = new EventBody.Leader(2, 7, 0);
    private static final EventBody VOTE = new EventBody.Vote(1, 2, 7, true, false);

    private static EventLoop loop;

    @TempDir Path directory;

    private final AtomicLong nanos = new AtomicLong(1);
    private final AtomicInteger applied = new AtomicInteger();
    private final List<EventBody> restored = new ArrayList<>();
    private final AtomicBoolean isAllowed = new AtomicBoolean(true);
    private final Queue<Runnable> inTick = new ConcurrentLinkedQueue<>();
    private EventBus eventBus;

    /** Counts applied events. */
    private final class EventCounter implements StateProjection {
        @Override
        public void apply(Event event) {
            applied.incrementAndGet();
        }

        @Override
        public void restore(Event event) {
            restored.add(event.body());
        }

        @Override
        public EventBody.Snapshot snapshot(long oldest, long newest) {
            return new EventBody.Snapshot(1, "", oldest, newest, 0, 0, List.of(), List.of());
        }
    }

    @BeforeAll
    static void startLoop() {
        loop = new DefaultEventLoop();
    }

    @AfterAll
    static void stopLoop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @BeforeEach
    void open() throws IOException {
        open(JournalLimits.DEFAULT);
    }

    private void open(JournalLimits limits) throws IOException {
        eventBus = new EventBus(directory, limits, 1, new EventCounter(), CLOCK, nanos::get);
        eventBus.start(_ -> {
            for (Runnable task = inTick.poll(); task != null; task = inTick.poll()) {
                task.run();
            }
        });
    }

    @AfterEach
    void close() throws IOException {
        eventBus.close();
    }

    private FakeExchange exchange(String target, String... fields) {
        return new FakeExchange(loop, "GET", target, fields);
    }

    private FakeExchange stream(String parameters, String... fields) {
        FakeExchange exchange = exchange("/wire" + parameters, fields);
        exchange.on(() -> eventBus.stream(exchange, isAllowed::get));
        return exchange;
    }

    private String history(String parameters) {
        FakeExchange exchange = exchange("/wire/history" + parameters);
        exchange.on(() -> eventBus.history(exchange));
        return exchange.awaitEnd().body();
    }

    /** Publishes events and waits until a new reader can read them. */
    private void publish(int count) {
        int already = applied.get();
        for (int i = 0; i < count; i++) {
            eventBus.publish(new EventBody.Annotation("" + (already + i)));
            if (i % 500 == 499) {
                awaitApplied(already + i + 1);
            }
        }
        awaitApplied(already + count);
        // They are written in the next iteration of the thread.
        FakeExchange reader = stream("?after=" + FIRST);
        reader.awaitText("\"text\":\"" + (already + count - 1) + "\"");
        reader.disconnect();
        reader.awaitEnd();
    }

    /** Appends an event on the bus's thread, as replication does. */
    private boolean append(Event event) {
        return CompletableFuture.supplyAsync(() -> eventBus.tryAppend(event), inTick::add).join();
    }

    private void awaitApplied(int count) {
        exchange("").await(() -> applied.get() >= count, "applied: " + count);
    }

    private static List<Long> numbers(Pattern pattern, String text) {
        List<Long> numbers = new ArrayList<>();
        for (Matcher m = pattern.matcher(text); m.find(); ) {
            numbers.add(Long.parseLong(m.group(1)));
        }
        return numbers;
    }

    private static List<Long> ids(FakeExchange exchange) {
        return numbers(ID, exchange.body());
    }

    private static List<Long> range(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().toList();
    }

    // ---- The start of a stream.

    @Test
    void aNewStreamStartsWithASnapshot() {
        publish(3);
        FakeExchange reader = stream("").awaitText("event: snapshot");
        eventBus.publish(LEADER);
        reader.awaitText("event: leader");

        long newest = FIRST + 3;
        assertEquals(200, reader.status());
        assertEquals("text/event-stream", reader.fields().first("Content-Type"));
        assertEquals("no-store", reader.fields().first("Cache-Control"));
        assertEquals(
                "retry: 1000\n\nevent: snapshot\nid: "
                        + newest
                        + "\ndata: {\"t\":"
                        + NOW
                        + ",\"node\":1,\"v\":1,\"version\":\"\",\"oldest\":"
                        + FIRST
                        + ",\"newest\":"
                        + newest
                        + ",\"leader\":0,\"term\":0,\"nodes\":[],\"origins\":[]}\n\n"
                        + "event: leader\n"
                        + "id: "
                        + (newest + 1)
                        + "\ndata: {\"t\":"
                        + NOW
                        + ",\"node\":1,\"id\":2,\"term\":7}\n\n",
                reader.body());
    }

    @Test
    void resumesAfterTheGivenEvent() {
        publish(5);
        FakeExchange reader = stream("?after=" + (FIRST + 2)).awaitText("\"text\":\"4\"");
        assertEquals(range(FIRST + 3, FIRST + 5), ids(reader));
        assertFalse(reader.body().contains("event: snapshot"));
    }

    @Test
    void lastEventIdOverridesTheQuery() {
        publish(5);
        FakeExchange reader = stream("?after=" + FIRST, "Last-Event-ID", "" + (FIRST + 4));
        reader.awaitText("\"text\":\"4\"");
        assertEquals(List.of(FIRST + 5), ids(reader));
    }

    @Test
    void resumesAfterTheNewestEvent() {
        publish(1);
        FakeExchange reader = stream("?after=" + (FIRST + 1));
        eventBus.publish(VOTE);
        reader.awaitText("event: vote");
        assertEquals(List.of(FIRST + 2), ids(reader));
    }

    @ParameterizedTest
    @CsvSource({"5, expired", "999999999999999999, future"})
    void resetsAReaderWhosePositionIsNotInTheJournal(long after, String reason) {
        publish(1);
        FakeExchange reader = stream("?after=" + after).awaitText("event: snapshot");
        assertTrue(
                reader.body()
                        .startsWith(
                                "retry: 1000\n\nevent: reset\ndata: {\"t\":"
                                        + NOW
                                        + ",\"node\":1,\"reason\":\""
                                        + reason
                                        + "\"}\n\nevent: snapshot\nid: "
                                        + (FIRST + 1)
                                        + "\n"),
                reader.body());
    }

    // ---- Filters.

    @Test
    void filtersByTypeAndNode() {
        publish(1);
        FakeExchange types = stream("?types=leader,vote&after=" + (FIRST + 1));
        FakeExchange node = stream("?node=2&after=" + (FIRST + 1));
        eventBus.publish(LEADER);
        awaitApplied(2);
        append(new Event(NOW, 2, 77, new EventBody.Commit(1, 1, 1, "leader")));
        append(new Event(NOW, 3, 78, VOTE));
        append(new Event(NOW, 2, 79, LEADER));
        types.awaitText("\"src\":79");
        node.awaitText("\"src\":79");

        assertEquals(List.of(FIRST + 2, FIRST + 4, FIRST + 5), ids(types));
        assertEquals(List.of(FIRST + 3, FIRST + 5), ids(node));
    }

    @Test
    void sendsBatchesOnRequest() {
        publish(1_200);
        FakeExchange reader = stream("?batch=1&after=" + (FIRST + 1));
        reader.awaitText("\"text\":\"1199\"");

        assertEquals(range(FIRST + 2, FIRST + 1_200), numbers(SEQ, reader.body()));
        int largest = 0;
        for (String event : reader.body().split("\n\n", -1)) {
            if (event.startsWith("event: batch")) {
                List<Long> inOne = numbers(SEQ, event);
                largest = Math.max(largest, inOne.size());
                assertEquals(List.of(inOne.getLast()), numbers(ID, event + "\n"));
                assertTrue(event.contains("\ndata: [{") && event.endsWith("}]"), event);
            }
        }
        assertEquals(500, largest);
    }

    @Test
    void aLateReaderGetsEachEventOnce() {
        publish(1_200);
        FakeExchange reader = stream("?after=" + (FIRST + 1)).awaitText("\"text\":\"1199\"");
        assertEquals(range(FIRST + 2, FIRST + 1_200), ids(reader));
    }

    // ---- Slow readers and limits.

    @Test
    void aStalledReaderGetsOneChunkAndDoesNotDelayOthers() throws IOException {
        FakeExchange slow = stream("").awaitText("event: snapshot");
        FakeExchange fast = stream("").awaitText("event: snapshot");
        slow.stopReading();
        for (int i = 0; i < 3_000; i++) {
            eventBus.publish(new EventBody.Annotation("x".repeat(100) + i));
            if (i % 500 == 499) {
                fast.awaitText("x" + i + "\"");
            }
        }
        fast.awaitText("x2999\"");
        int chunk = slow.body().length();
        assertTrue(chunk < 160 << 10, "bytes sent to a stalled reader: " + chunk);
        assertTrue(slow.writes() <= 3, "chunks: " + slow.writes());

        slow.resumeReading();
        slow.awaitText("x2999\"");
        // The first snapshot, then the journal, which also starts with a snapshot.
        assertEquals(range(FIRST - 1, FIRST + 3_000), ids(slow));
    }

    @Test
    void reportsAGapToAReaderThatIsTooSlow() throws IOException {
        eventBus.close();
        open(new JournalLimits(4 << 10, 2));
        FakeExchange slow = stream("").awaitText("event: snapshot");
        FakeExchange fast = stream("").awaitText("event: snapshot");
        slow.stopReading();
        eventBus.publish(new EventBody.Annotation("received before the gap"));
        slow.awaitText("received before the gap");
        fast.awaitText("received before the gap");
        long last = ids(slow).getLast();
        for (int i = 0; i < 60; i++) {
            eventBus.publish(new EventBody.Annotation("x".repeat(300) + i));
            fast.awaitText("x" + i + "\"");
        }
        slow.resumeReading();
        slow.awaitText("event: gap");
        slow.await(() -> slow.body().lastIndexOf("event: snapshot") > 100, "a second snapshot");
        eventBus.publish(LEADER);
        slow.awaitText("event: leader");

        List<Long> ids = ids(slow);
        long newest = ids.getLast() - 1;
        assertEquals(List.of(newest, newest, newest + 1), ids.subList(ids.size() - 3, ids.size()));
        String gap =
                "\"from\":"
                        + (last + 1)
                        + ",\"to\":"
                        + newest
                        + ",\"dropped\":"
                        + (newest - last)
                        + "}";
        assertTrue(slow.body().contains(gap), slow.body());
    }

    @Test
    void limitsReadersToSixtyFour() {
        List<FakeExchange> readers = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            readers.add(stream(""));
        }
        readers.getLast().awaitText("event: snapshot");
        assertEquals(64, eventBus.readers());
        FakeExchange one = stream("").awaitEnd();
        assertEquals(503, one.status());
        assertEquals("5", one.fields().first("Retry-After"));

        readers.getFirst().disconnect();
        readers.getFirst().awaitEnd();
        FakeExchange other = stream("").awaitText("event: snapshot");
        assertEquals(200, other.status());
        assertEquals(64, eventBus.readers());
    }

    @Test
    void sendsACommentOnAQuietStream() {
        FakeExchange reader = stream("").awaitText("event: snapshot");
        nanos.addAndGet(14_000_000_000L);
        eventBus.publish(LEADER);
        reader.awaitText("event: leader");
        assertFalse(reader.body().contains("\n:\n"));
        nanos.addAndGet(14_000_000_000L);
        eventBus.publish(VOTE);
        reader.awaitText("event: vote");
        assertFalse(reader.body().contains("\n:\n"));
        nanos.addAndGet(15_000_000_000L);
        reader.awaitText("\n:\n\n");
        assertTrue(reader.body().endsWith("}\n\n:\n\n"), reader.body());
    }

    @Test
    void endsTheStreamOfAClientThatMayNoLongerRead() {
        FakeExchange reader = stream("");
        reader.awaitText("event: snapshot");
        isAllowed.set(false);
        eventBus.publish(VOTE);
        assertFalse(reader.awaitEnd().body().contains("event: vote"), reader.body());
    }

    // ---- Other requests.

    @Test
    void respondsToHeadWithoutCountingAReader() {
        FakeExchange exchange = new FakeExchange(loop, "HEAD", "/wire");
        exchange.on(() -> eventBus.stream(exchange, isAllowed::get));
        exchange.awaitEnd();
        assertEquals(200, exchange.status());
        assertEquals("text/event-stream", exchange.fields().first("Content-Type"));
        assertEquals("", exchange.body());
        assertEquals(0, eventBus.readers());
    }

    @Test
    void rejectsAnInvalidQueryWithAReason() {
        FakeExchange exchange = stream("?after=soon").awaitEnd();
        assertEquals(400, exchange.status());
        assertEquals("after must be a whole number.\n", exchange.body());
        assertEquals(0, eventBus.readers());
    }

    // ---- History.

    @Test
    void historyReturnsTheRequestedRange() {
        publish(9);
        long last = FIRST + 9;
        assertEquals(range(FIRST, last), numbers(SEQ, history("")));
        assertEquals(range(FIRST + 3, last), numbers(SEQ, history("?from=" + (FIRST + 3))));
        assertEquals(
                range(FIRST + 3, FIRST + 5),
                numbers(SEQ, history("?from=" + (FIRST + 3) + "&to=" + (FIRST + 5))));
        assertEquals(range(last - 1, last), numbers(SEQ, history("?limit=2")));
        assertEquals(
                range(FIRST + 3, FIRST + 4), numbers(SEQ, history("?limit=2&from=" + (FIRST + 3))));
        assertEquals(range(FIRST, FIRST + 1), numbers(SEQ, history("?to=" + (FIRST + 1))));
        assertEquals("", history("?from=" + (last + 1)));
        assertEquals("", history("?from=" + (FIRST + 5) + "&to=" + (FIRST + 4)));
        assertEquals(range(FIRST, last), numbers(SEQ, history("?from=1")));
    }

    @Test
    void historyWithStateStartsAtTheSnapshotBefore() throws IOException {
        eventBus.close();
        open(new JournalLimits(4 << 10, 10));
        FakeExchange reader = stream("").awaitText("event: snapshot");
        for (int i = 0; i < 40; i++) {
            eventBus.publish(new EventBody.Annotation("x".repeat(300) + i));
            reader.awaitText("x" + i + "\"");
        }
        long newest = ids(reader).getLast();
        String text = history("?state=1&from=" + newest + "&types=none");
        assertTrue(text.contains("\"type\":\"snapshot\""), text);
        List<Long> all = numbers(SEQ, history("?state=1&from=" + newest));
        assertTrue(all.getFirst() > FIRST && all.getFirst() < newest, all::toString);
        assertEquals(range(all.getFirst(), newest), all);
    }

    @Test
    void findsTheLastMatchesInOlderSegments() throws IOException {
        eventBus.close();
        open(new JournalLimits(4 << 10, 64));
        for (int i = 0; i < 5; i++) {
            eventBus.publish(VOTE);
            publish(150);
        }
        awaitApplied(5 * 151);
        List<Long> votes = new ArrayList<>();
        List<Long> snapshots = new ArrayList<>();
        for (String line : history("?from=1&limit=100000").split("\n", -1)) {
            if (line.contains("\"type\":\"vote\"")) {
                votes.addAll(numbers(SEQ, line));
            } else if (line.contains("\"type\":\"snapshot\"")) {
                snapshots.addAll(numbers(SEQ, line));
            }
        }
        assertEquals(5, votes.size());
        assertTrue(snapshots.size() > 5, "segments: " + snapshots.size());
        List<Long> both = new ArrayList<>(votes);
        both.addAll(snapshots);
        both.sort(null);
        for (int limit : new int[] {1, 2, 7, both.size(), both.size() + 5}) {
            int first = Math.max(0, both.size() - limit);
            assertEquals(
                    both.subList(first, both.size()),
                    numbers(SEQ, history("?types=vote&limit=" + limit)),
                    "limit " + limit);
        }
        long middle = votes.get(2);
        assertEquals(
                both.stream().filter(id -> id <= middle).toList(),
                numbers(SEQ, history("?types=vote&to=" + middle)));
        assertEquals(snapshots, numbers(SEQ, history("?node=7")));
    }

    @Test
    void aSlowReaderGetsTheCompleteHistory() {
        publish(2_500);
        FakeExchange slow = exchange("/wire/history?limit=100000");
        slow.stopReading();
        slow.on(() -> eventBus.history(slow));
        slow.await(() -> slow.writes() == 1, "the first chunk");
        while (!slow.isEnded()) {
            int writes = slow.writes();
            slow.resumeReading();
            slow.await(() -> slow.writes() > writes || slow.isEnded(), "another chunk");
        }
        assertEquals(range(FIRST, FIRST + 2_500), numbers(SEQ, slow.body()));
    }

    // ---- Other nodes.

    @Test
    void returnsOnlyOwnEventsToAnotherNodeAlsoAfterARestart() throws Exception {
        for (int i = 0; i < 2; i++) {
            append(new Event(NOW, 2, 70 + i, VOTE));
            eventBus.publish(new EventBody.Annotation("" + i));
            awaitApplied(2 * i + 2);
        }
        eventBus.close();
        EventBus.EventBatch batch = eventBus.ownEventsAfter(0, true);
        assertEquals(FIRST + 4, batch.reached());
        assertEquals(List.of(FIRST + 2, FIRST + 4), numbers(SEQ, String.join("\n", batch.lines())));

        eventBus =
                new EventBus(
                        directory, JournalLimits.DEFAULT, 1, new EventCounter(), CLOCK, nanos::get);
        assertEquals(batch, eventBus.ownEventsAfter(0, true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",nonsense",
                ",\"nodes\":[1,\"a\",{\"id\":2,\"slab\":{\"occ\":7}}]",
                ",\"nodes\":{}",
                ""
            })
    void ignoresAMalformedLineOfAnEarlierProcess(String fields) throws IOException {
        eventBus.close();
        String snapshot =
                "{\"seq\":" + FIRST + ",\"type\":\"snapshot\",\"t\":1,\"node\":1" + fields + "}";
        Files.write(
                directory.resolve(FIRST + ".ndjson"),
                List.of(snapshot, new Event(NOW, 1, 0, LEADER).line(FIRST + 1)));

        open(JournalLimits.DEFAULT);

        assertEquals(List.of(LEADER), restored);
    }

    // ---- Shutdown.

    @Test
    void closingEndsAllReaders() throws IOException {
        FakeExchange reader = stream("").awaitText("event: snapshot");
        eventBus.close();
        reader.awaitEnd();
        FakeExchange late = stream("").awaitEnd();
        assertEquals(503, late.status());
    }

    @Test
    void endReadersKeepsWritingEvents() throws IOException {
        publish(1);
        FakeExchange reader = stream("").awaitText("event: snapshot");
        eventBus.endReaders();
        reader.awaitEnd();
        assertEquals(503, stream("").awaitEnd().status());
        eventBus.publish(LEADER);
        awaitApplied(2);
        eventBus.close();
        open(JournalLimits.DEFAULT);
        assertEquals(range(FIRST, FIRST + 2), numbers(SEQ, history("")));
    }

    @Test
    void reportsLostEventsOfOtherNodesAndCountsItsOwn() throws IOException {
        eventBus.close();
        open(new JournalLimits(4 << 10, 4));
        eventBus.publish(new EventBody.Annotation("x".repeat(4 << 10)));
        awaitApplied(1);
        // The next event needs a new segment, but a file is in the place of the directory.
        deleteAll();
        Files.createFile(directory);
        assertFalse(append(new Event(NOW, 2, 70, VOTE)));
        eventBus.publish(new EventBody.Annotation("lost"));
        exchange("").await(() -> eventBus.dropped() == 1, "lost");
        Files.delete(directory);
        assertTrue(append(new Event(NOW, 2, 73, VOTE)));
        assertTrue(
                history("?from=" + (FIRST + 2)).contains("\"src\":73"),
                "the event is in the journal");
        assertEquals(1, eventBus.dropped());
    }

    private void deleteAll() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    @Test
    void countsEventsDroppedBecauseTheQueueIsFull() throws IOException {
        eventBus.close();
        eventBus =
                new EventBus(
                        directory, JournalLimits.DEFAULT, 1, new EventCounter(), CLOCK, nanos::get);
        for (int i = 0; i < 4_096 + 5; i++) {
            eventBus.publish(VOTE);
        }
        assertEquals(5, eventBus.dropped());
    }
}
