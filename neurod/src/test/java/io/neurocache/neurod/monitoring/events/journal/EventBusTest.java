package io.neurocache.neurod.monitoring.events.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.neurocache.neurod.common.http.FakeExchange;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.TestTimeouts;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(TestTimeouts.TEST_SECONDS)
class EventBusTest {
    private static final long NOW = 1_795_348_800_000L;
    private static final long FIRST = NOW * 1_000;
    private static final Clock CLOCK = Clock.fixed(Instant.ofEpochMilli(NOW), ZoneOffset.UTC);
    private static final Pattern ID = Pattern.compile("\nid: ([0-9]+)\n");
    private static final Pattern SEQ = Pattern.compile("\\{\"seq\":([0-9]+),");

    private static final EventBody LEADER = new EventBody.Leader(2, 7, 0);
    private static final EventBody VOTE = new EventBody.Vote(1, 2, 7, true, false);

    private static EventLoop loop;

    private final AtomicLong nanos = new AtomicLong(1);
    private final AtomicInteger applied = new AtomicInteger();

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
        public EventBody.Snapshot snapshot(long oldest, long newest) {
            return new EventBody.Snapshot(1, "", oldest, newest, 0, 0, 0, List.of(), List.of());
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
    void open() {
        open(EventBus.JOURNAL_CHARS);
    }

    private void open(int journalChars) {
        eventBus = new EventBus(journalChars, 1, new EventCounter(), CLOCK, nanos::get);
        eventBus.start(_ -> {
            for (Runnable task = inTick.poll(); task != null; task = inTick.poll()) {
                task.run();
            }
            return 0;
        });
    }

    @AfterEach
    void close() {
        eventBus.stop();
    }

    private FakeExchange exchange(String target, String... fields) {
        return new FakeExchange(loop, "GET", target, fields);
    }

    private FakeExchange stream(String parameters, String... fields) {
        FakeExchange exchange = exchange("/wire" + parameters, fields);
        return stream(exchange);
    }

    private FakeExchange stream(FakeExchange exchange) {
        exchange.on(() -> {
            try {
                eventBus.stream(exchange, isAllowed::get);
            } catch (RequestException e) {
                e.send(exchange);
            }
        });
        return exchange;
    }

    private String history(String parameters) throws RequestException {
        FakeExchange exchange = exchange("/wire/history" + parameters);
        eventBus.history(exchange);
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
        // The bus's thread writes the events in its next iteration.
        FakeExchange reader = stream("?after=" + FIRST);
        reader.awaitText("\"text\":\"" + (already + count - 1) + "\"");
        reader.disconnect();
        reader.awaitEnd();
    }

    /** Appends an event on the bus's thread, as replication does. */
    private void append(Event event) {
        CompletableFuture.runAsync(() -> eventBus.append(event), inTick::add).join();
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
        assertThat(reader.body()).doesNotContain("event: snapshot");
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
        assertThat(reader.body())
                .startsWith(
                        "retry: 1000\n\nevent: reset\ndata: {\"t\":"
                                + NOW
                                + ",\"node\":1,\"reason\":\""
                                + reason
                                + "\"}\n\nevent: snapshot\nid: "
                                + (FIRST + 1)
                                + "\n");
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
                assertThat(event).contains("\ndata: [{").endsWith("}]");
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
    @Tag("long")
    void aStalledReaderGetsOneChunkAndDoesNotDelayOthers() {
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
        // The reader gets the initial snapshot and then the journal, which by now contains two more
        // snapshots.
        assertEquals(range(FIRST - 1, FIRST + 3_001), ids(slow));
    }

    @Test
    void reportsAGapToAReaderThatIsTooSlow() {
        eventBus.stop();
        open(8 << 10);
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

        List<Long> ids = numbers(ID, slow.body().substring(slow.body().indexOf("event: gap")));
        long newest = ids.getFirst();
        assertEquals(range(newest, ids.getLast()), ids.subList(1, ids.size()));
        String gap =
                "\"from\":"
                        + (last + 1)
                        + ",\"to\":"
                        + newest
                        + ",\"dropped\":"
                        + (newest - last)
                        + "}";
        assertThat(slow.body()).contains(gap);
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
        assertThat(reader.body()).doesNotContain("\n:\n");
        nanos.addAndGet(14_000_000_000L);
        eventBus.publish(VOTE);
        reader.awaitText("event: vote");
        assertThat(reader.body()).doesNotContain("\n:\n");
        nanos.addAndGet(15_000_000_000L);
        reader.awaitText("\n:\n\n");
        assertThat(reader.body()).endsWith("}\n\n:\n\n");
    }

    @Test
    void closesTheStreamWhenAccessIsRevoked() {
        FakeExchange reader = stream("");
        reader.awaitText("event: snapshot");
        isAllowed.set(false);
        eventBus.publish(VOTE);
        assertThat(reader.awaitEnd().body()).as(reader.body()).doesNotContain("event: vote");
    }

    // ---- Other requests.

    @Test
    void respondsToHeadWithoutCountingAReader() {
        FakeExchange exchange = stream(new FakeExchange(loop, "HEAD", "/wire")).awaitEnd();
        assertEquals(200, exchange.status());
        assertEquals("text/event-stream", exchange.fields().first("Content-Type"));
        assertEquals("", exchange.body());
        assertEquals(0, eventBus.readers());
    }

    @Test
    void rejectsAnInvalidQueryWithAReason() {
        FakeExchange exchange = stream("?after=soon").awaitEnd();
        assertEquals(400, exchange.status());
        assertEquals("\"after\" must be a whole number.\n", exchange.body());
        assertEquals(0, eventBus.readers());
    }

    // ---- History.

    @Test
    void historyHasTheRequestedTypesAfterASnapshot() throws Exception {
        eventBus.publish(VOTE);
        awaitApplied(1);
        publish(2);
        assertEquals(range(FIRST, FIRST + 3), numbers(SEQ, history("")));
        assertEquals(range(FIRST, FIRST + 1), numbers(SEQ, history("?types=vote")));
        assertEquals(List.of(FIRST), numbers(SEQ, history("?node=7")));
    }

    @ParameterizedTest
    @ValueSource(ints = {12_000, 30_000, 1_000_000})
    void limitedHistoryHasTheLatestEventsFromASnapshot(int bytes) throws Exception {
        eventBus.stop();
        open(64 << 10);
        for (int i = 1; i <= 2_000; i++) {
            eventBus.publish(new EventBody.Annotation("" + i));
        }
        awaitApplied(2_000);
        String text = history("?bytes=" + bytes);
        int room = Math.min(bytes, 64 << 10);
        assertTrue(text.length() <= room && text.length() > room - (9 << 10), "" + text.length());
        assertThat(text.lines().findFirst().orElseThrow()).contains("snapshot");
        assertThat(text).endsWith("\"2000\"}\n");
        List<Long> ids = numbers(SEQ, text);
        assertEquals(range(ids.getFirst(), ids.getLast()), ids);
        assertEquals("", history("?bytes=10"));
    }

    // ---- Other nodes.

    @Test
    void returnsOnlyOwnEventsToAnotherNode() {
        for (int i = 0; i < 2; i++) {
            append(new Event(NOW, 2, 70 + i, VOTE));
            eventBus.publish(new EventBody.Annotation("" + i));
            awaitApplied(2 * i + 2);
        }
        append(
                new Event(
                        NOW,
                        1,
                        0,
                        new EventBody.Archived(
                                "a", "deploy", 1, 1, false, "", "a", "", 0, 0, List.of(1), false)));
        eventBus.stop();
        EventBus.EventBatch batch = eventBus.ownEventsAfter(0, true);
        assertEquals(FIRST + 5, batch.reached());
        assertEquals(List.of(FIRST + 2, FIRST + 4), numbers(SEQ, String.join("\n", batch.lines())));
    }

    // ---- Shutdown.

    @Test
    void closingEndsAllReaders() {
        FakeExchange reader = stream("").awaitText("event: snapshot");
        eventBus.stop();
        reader.awaitEnd();
        FakeExchange late = stream("").awaitEnd();
        assertEquals(503, late.status());
    }

    @Test
    void endReadersKeepsWritingEvents() throws Exception {
        publish(1);
        FakeExchange reader = stream("").awaitText("event: snapshot");
        eventBus.endReaders();
        reader.awaitEnd();
        assertEquals(503, stream("").awaitEnd().status());
        eventBus.publish(LEADER);
        awaitApplied(2);
        assertEquals(range(FIRST, FIRST + 2), numbers(SEQ, history("")));
    }

    @Test
    void countsEventsDroppedBecauseTheQueueIsFull() {
        eventBus.stop();
        eventBus = new EventBus(EventBus.JOURNAL_CHARS, 1, new EventCounter(), CLOCK, nanos::get);
        for (int i = 0; i < 4_096 + 5; i++) {
            eventBus.publish(VOTE);
        }
        assertEquals(5, eventBus.dropped());
    }

    @Test
    void aNewReaderWakesTheSleepingThread() throws InterruptedException {
        eventBus.stop();
        eventBus = new EventBus(EventBus.JOURNAL_CHARS, 1, new EventCounter(), CLOCK, nanos::get);
        CompletableFuture<Thread> ticked = new CompletableFuture<>();
        CountDownLatch tickedTwice = new CountDownLatch(2);
        eventBus.start(_ -> {
            ticked.complete(Thread.currentThread());
            tickedTwice.countDown();
            return Long.MAX_VALUE;
        });
        Thread thread = ticked.join();
        exchange("")
                .await(() -> thread.getState() == Thread.State.TIMED_WAITING, "the thread sleeps");

        stream("");

        assertTrue(tickedTwice.await(TestTimeouts.SECONDS, TimeUnit.SECONDS));
    }

    @Test
    @MayLogError("a bug in a check")
    void ticksContinueAfterOneHasThrown() throws InterruptedException {
        CountDownLatch ticked = new CountDownLatch(1);
        inTick.add(() -> {
            throw new IllegalStateException("a bug in a check");
        });
        inTick.add(ticked::countDown);

        assertTrue(ticked.await(TestTimeouts.SECONDS, TimeUnit.SECONDS));
    }
}
