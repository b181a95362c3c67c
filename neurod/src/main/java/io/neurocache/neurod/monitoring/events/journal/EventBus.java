package io.neurocache.neurod.monitoring.events.journal;

import io.netty.buffer.Unpooled;
import io.neurocache.base.Heartbeat;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.neurod.common.http.BlockingRequests;
import io.neurocache.neurod.common.http.EncodedBody;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.http.Responses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects events from all parts of the node, appends them to the in-memory {@link Journal}, and
 * streams them to the clients of {@code /wire}, which are called readers. A single dedicated thread
 * does this work.
 *
 * <p>Publishers add events to a bounded queue and never block. If the queue is full, the event is
 * dropped and counted. Each reader has its own position in the journal, so a slow reader needs no
 * extra buffering and does not delay other readers.
 *
 * <p>{@link #publish}, {@link #stream}, {@link #history}, {@link #dropped} and {@link #endReaders}
 * may be called from any thread, including event loops. Only the thread that owns the bus may call
 * {@link #start} and {@link #stop}.
 */
public final class EventBus implements EventLog {
    /**
     * The journal's capacity in characters. This is enough for a few minutes of events from a busy
     * cluster, or about half an hour from an idle cluster.
     */
    public static final int JOURNAL_CHARS = 3 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(EventBus.class);
    private static final int QUEUE_CAPACITY = 4_096;
    private static final int MAX_STREAMS = 64;
    private static final int MAX_HISTORIES = 4;
    private static final int BATCH = 1_024;

    /** The maximum interval between ticks while there are readers. */
    private static final long TICK_NANOS = 50_000_000L;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Journal journal;
    private final int node;
    private final StateProjection projection;
    private final Clock clock;
    private final LongSupplier nanoClock;
    private final BlockingQueue<Runnable> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);

    private final Semaphore streams = new Semaphore(MAX_STREAMS);
    private final BlockingRequests histories = new BlockingRequests("wire-history", MAX_HISTORIES);
    private final LongAdder dropped = new LongAdder();
    private final Queue<LiveReader> readers = new ConcurrentLinkedQueue<>();
    private final Outbox outbox = new Outbox();
    private final Heartbeat heartbeat =
            new Heartbeat("wire", Heartbeat.Role.BACKGROUND, /* timeoutSeconds= */ 15);
    private @Nullable Thread thread;
    private volatile boolean isStopping;
    private volatile boolean isClosed;

    /**
     * The maximum delay until the next tick, as returned by the ticker. Only the event bus thread
     * uses this field.
     */
    private long waitNanos = TICK_NANOS;

    /**
     * Creates an event bus without starting its thread.
     *
     * @param journalChars the journal's capacity in characters
     * @param node this node's ID
     * @param projection receives every event and provides the snapshots
     * @param clock provides the timestamps of events
     * @param nanoClock a monotonic clock in nanoseconds, whose time is passed to the ticker
     */
    public EventBus(
            int journalChars,
            int node,
            StateProjection projection,
            Clock clock,
            LongSupplier nanoClock) {
        this.node = node;
        this.projection = projection;
        this.journal = new Journal(journalChars, clock.millis());
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /**
     * Starts the event bus thread, which also processes any events that were published before this
     * call.
     *
     * @param ticker a periodic task that runs on the event bus thread. It receives the current time
     *     and returns the maximum delay until its next run, both in nanoseconds. It also runs
     *     whenever events arrive, and about 20 times a second while there are readers.
     */
    public void start(LongUnaryOperator ticker) {
        thread = Thread.ofPlatform().daemon().name("wire").start(() -> run(ticker));
    }

    @Override
    public void publish(EventBody body) {
        Event event = new Event(clock.millis(), node, 0, body);
        if (!queue.offer(() -> append(event))) {
            dropped.increment();
        }
    }

    /**
     * Wakes up the event bus thread. No wakeup is needed if the queue is full, because the thread
     * is then busy.
     */
    public void wake() {
        var _ = queue.offer(() -> {});
    }

    /**
     * Appends an event directly to the journal. This method must be called on the event bus thread.
     */
    @Override
    public void append(Event event) {
        Line line = journal.append(event, this::snapshot);
        // Do not send archive entries to peers, because each node computes them from its own copy
        // of the reports.
        if (event.node() == node && !(event.body() instanceof EventBody.Archived)) {
            outbox.add(line);
        }
        projection.apply(event);
    }

    /**
     * Returns the event bus thread's heartbeat, which lets the watchdog detect that the thread is
     * stuck.
     */
    public Heartbeat heartbeat() {
        return heartbeat;
    }

    public long dropped() {
        return dropped.sum();
    }

    public int readers() {
        return MAX_STREAMS - streams.availablePermits();
    }

    @Override
    public EventBatch ownEventsAfter(long after, boolean isWatched) {
        return outbox.after(after, isWatched, journal.newest());
    }

    /**
     * A batch of JSON lines for a peer. The peer's next poll should continue after the event ID
     * {@code reached}.
     */
    public record EventBatch(long reached, List<String> lines) {}

    /**
     * Responds to {@code GET /wire} with a stream of server-sent events. This method must be called
     * on the exchange's event loop.
     *
     * @param isAllowed checks that the client's token or session is still valid. The stream ends
     *     when this check returns false.
     * @throws RequestException if the query is invalid, there are too many readers, or the node is
     *     stopping
     */
    public void stream(Exchange exchange, BooleanSupplier isAllowed) throws RequestException {
        EventQuery query = EventQuery.of(exchange.request());
        if (isStopping || !streams.tryAcquire()) {
            String message =
                    "The event stream has too many readers, or the node is stopping. Try again in a"
                            + " few seconds.";
            throw new RequestException(503, message, Fields.of("Retry-After", "5"));
        }
        Fields.Builder fields =
                Responses.uncached()
                        .add("Content-Type", "text/event-stream")
                        .add("X-Accel-Buffering", "no");
        ResponseHead head = new ResponseHead(200, fields.build());
        if (exchange.request().method().equals("HEAD")) {
            // Release the permit immediately, because a HEAD response has no body to stream.
            streams.release();
            exchange.respond(head, Unpooled.EMPTY_BUFFER, false);
            return;
        }
        exchange.respond(head, Unpooled.EMPTY_BUFFER, true);
        exchange.writeBody(Unpooled.copiedBuffer("retry: 1000\n\n", StandardCharsets.US_ASCII));
        var reader =
                new LiveReader(exchange, isAllowed, query, streams::release, nanoClock.getAsLong());
        exchange.setListener(reader);
        readers.add(reader);
        wake();
    }

    /**
     * Responds to {@code GET /wire/history} with the contents of the journal. This method must be
     * called on the exchange's event loop.
     *
     * @throws RequestException if the query is invalid
     */
    public void history(Exchange exchange) throws RequestException {
        EventQuery query = EventQuery.of(exchange.request());
        histories.start(
                exchange, () -> history(exchange, query).send(exchange, "application/x-ndjson"));
    }

    /**
     * Returns the most recent matching lines that fit within the query's size limit. The result
     * always starts with a snapshot.
     */
    private EncodedBody history(Exchange exchange, EventQuery query) throws IOException {
        List<Line> lines =
                journal.after(0, Integer.MAX_VALUE).stream().filter(query::wants).toList();
        while (true) {
            lines = lines.stream().dropWhile(line -> !line.type().equals(Line.SNAPSHOT)).toList();
            StringBuilder text = new StringBuilder();
            lines.forEach(line -> text.append(line.text()).append('\n'));
            EncodedBody body =
                    EncodedBody.of(exchange, text.toString().getBytes(StandardCharsets.UTF_8));
            if (body.bytes().length <= query.maxBytes() || lines.isEmpty()) {
                return body;
            }
            int fitting = (int) (lines.size() * query.maxBytes() / body.bytes().length);
            lines = lines.subList(lines.size() - fitting, lines.size());
        }
    }

    /** Ends all streams and rejects new readers. Events continue to be written to the journal. */
    public void endReaders() {
        isStopping = true;
    }

    // The following private methods run on the event bus thread.

    // Catch unchecked exceptions, so that a single error does not stop all future events and
    // notifications.
    @SuppressWarnings("CatchingUnchecked")
    private void run(LongUnaryOperator ticker) {
        var barrier = new ErrorBarrier("publishing events", System::nanoTime);
        while (!isClosed && !Thread.currentThread().isInterrupted()) {
            try {
                runOnce(ticker);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | Error e) {
                barrier.report(e);
            }
        }
        readers.forEach(LiveReader::end);
    }

    private void runOnce(LongUnaryOperator ticker) throws InterruptedException {
        heartbeat.rest();
        long wait = readers.isEmpty() ? waitNanos : TICK_NANOS;
        Runnable first = queue.poll(wait, TimeUnit.NANOSECONDS);
        heartbeat.beat();
        long now = nanoClock.getAsLong();
        waitNanos = Math.max(TICK_NANOS, ticker.applyAsLong(now));
        List<Runnable> tasks = new ArrayList<>(first == null ? List.of() : List.of(first));
        queue.drainTo(tasks, BATCH);
        tasks.forEach(Runnable::run);
        readers.removeIf(LiveReader::isClosed);
        for (LiveReader reader : readers) {
            if (isStopping) {
                reader.end();
            } else {
                reader.advance(journal, this::snapshot, now);
            }
        }
    }

    private Event snapshot() {
        return new Event(
                clock.millis(), node, 0, projection.snapshot(journal.oldest(), journal.newest()));
    }

    public void stop() {
        isStopping = true;
        isClosed = true;
        wake();
        Thread started = thread;
        try {
            if (started != null && !started.join(STOP_TIMEOUT)) {
                LOG.warn("the event thread did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
