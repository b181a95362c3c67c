package io.neurocache.neurod.events.journal;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.neurod.http.RequestException;
import io.neurocache.neurod.http.Responses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries events from their publishers to the journal and from there to readers, on one thread.
 *
 * <p>Publishers put events into a bounded queue and never block; if it is full, the event is
 * dropped and counted. Each reader reads the journal at its own position. A slow reader therefore
 * needs no buffer and does not delay others.
 *
 * <p>{@link #publish}, {@link #stream}, {@link #history}, {@link #dropped} and {@link #endReaders}
 * are safe from any thread, including event loops. {@link #start}, {@link #stop} and {@link #close}
 * belong to the owner.
 */
public final class EventBus implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventBus.class);
    private static final int QUEUE_CAPACITY = 4_096;
    private static final int MAX_STREAMS = 64;
    private static final int MAX_HISTORIES = 8;
    private static final int BATCH = 1_024;

    /** Maximum time between two ticks. Without readers it is five times as long. */
    private static final long TICK_NANOS = 50_000_000L;

    private static final long WARN_NANOS = 60_000_000_000L;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Journal journal;
    private final int node;
    private final StateProjection projection;
    private final Clock clock;
    private final LongSupplier nanoClock;
    private final BlockingQueue<Event> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);

    private final Semaphore streams = new Semaphore(MAX_STREAMS);
    private final Semaphore histories = new Semaphore(MAX_HISTORIES);
    private final LongAdder dropped = new LongAdder();
    private final Queue<EventReader> readers = new ConcurrentLinkedQueue<>();
    private final Outbox outbox = new Outbox();
    private @Nullable Thread thread;
    private volatile boolean isStopping;
    private volatile boolean isClosed;
    private long warnedNanos;

    /**
     * Opens the journal.
     *
     * @param directory the journal's directory, created if missing
     * @param node this node's id
     * @param projection receives the lines found in the journal and then every new event
     * @throws IOException if the journal cannot be opened
     */
    public EventBus(
            Path directory,
            JournalLimits limits,
            int node,
            StateProjection projection,
            Clock clock,
            LongSupplier nanoClock)
            throws IOException {
        this.node = node;
        this.projection = projection;
        this.journal = Journal.open(directory, limits, clock.millis(), this::restore);
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.warnedNanos = nanoClock.getAsLong() - WARN_NANOS;
    }

    private boolean restore(Line line) {
        if (line.node() == node && !line.type().equals("snapshot")) {
            outbox.add(line);
        }
        try {
            projection.restore(line.event());
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("ignored a malformed line in the event journal: {}", e.getMessage());
        }
        return true;
    }

    /**
     * Starts the event bus thread. Events published before wait in the queue.
     *
     * @param ticker called on that thread about 20 times a second, 4 times without readers
     */
    public void start(LongConsumer ticker) {
        thread = Thread.ofPlatform().daemon().name("wire").start(() -> run(ticker));
    }

    /** Publishes an event of this node that has just happened. */
    public void publish(EventBody body) {
        if (!queue.offer(new Event(clock.millis(), node, 0, body))) {
            dropped.increment();
        }
    }

    /** Writes an event to the journal, or returns false. Call it only in a tick. */
    public boolean tryAppend(Event event) {
        try {
            long id = journal.append(event, this::snapshot);

            if (event.node() == node) {
                outbox.add(Line.parse(event.line(id)));
            }
            return true;
        } catch (IOException e) {
            warn("cannot write the event journal, events are dropped", e);
            return false;
        } finally {
            // Health depends on the state, also with a full disk.
            projection.apply(event);
        }
    }

    /** Returns how many events of this node were dropped because the queue or the disk was full. */
    public long dropped() {
        return dropped.sum();
    }

    /** Returns the number of clients that read the stream. */
    public int readers() {
        return MAX_STREAMS - streams.availablePermits();
    }

    /**
     * Returns this node's own events after an id, for another node, as lines of JSON. Call it only
     * in a tick, on the event bus thread.
     *
     * @param isWatched whether that node has readers, and so gets events about traffic, too
     */
    public EventBatch ownEventsAfter(long after, boolean isWatched) {
        return outbox.after(after, isWatched, journal.newest());
    }

    /**
     * Events for another node.
     *
     * @param reached the id up to which they are complete
     * @param lines the events
     */
    public record EventBatch(long reached, List<String> lines) {}

    // ---- Readers.

    /**
     * Responds to {@code GET /wire}; called on the exchange's event loop.
     *
     * @param isAllowed returns false once the client's token or session has ended, which ends the
     *     stream
     */
    public void stream(Exchange exchange, BooleanSupplier isAllowed) {
        accept(
                exchange,
                streams,
                "text/event-stream",
                query -> {
                    exchange.writeBody(
                            Unpooled.copiedBuffer("retry: 1000\n\n", StandardCharsets.US_ASCII));
                    return new LiveReader(
                            exchange, isAllowed, query, this::snapshot, nanoClock.getAsLong());
                });
    }

    /** Responds to {@code GET /wire/history}; called on the exchange's event loop. */
    public void history(Exchange exchange) {
        accept(
                exchange,
                histories,
                "application/x-ndjson",
                query -> new HistoryReader(exchange, query));
    }

    private void accept(
            Exchange exchange,
            Semaphore slots,
            String type,
            Function<EventQuery, EventReader> readerOf) {
        EventQuery query;
        try {
            query = EventQuery.of(exchange.request());
            if (isStopping || !slots.tryAcquire()) {
                String message = "Too many readers, or the node is stopping.";
                throw new RequestException(503, message, Fields.of("Retry-After", "5"));
            }
        } catch (RequestException e) {
            e.send(exchange);
            return;
        }
        boolean hasBody = !exchange.request().method().equals("HEAD");
        Fields.Builder fields =
                Responses.uncached().add("Content-Type", type).add("X-Accel-Buffering", "no");
        exchange.respond(new ResponseHead(200, fields.build()), Unpooled.EMPTY_BUFFER, hasBody);
        if (!hasBody) {
            slots.release();
            return;
        }
        EventReader reader = readerOf.apply(query);
        reader.listen(slots::release);
        readers.add(reader);
    }

    /** Ends all streams and rejects new ones. Events are still written. */
    public void endReaders() {
        isStopping = true;
    }

    // ---- The event bus thread.

    // Top of the thread: an error here must not stop the node, which can serve without events.
    @SuppressWarnings("CatchingUnchecked")
    private void run(LongConsumer ticker) {
        try {
            while (!isClosed) {
                runOnce(ticker);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("event thread failed, /wire is no longer updated", e);
            isStopping = true;
        }
        readers.forEach(EventReader::end);
    }

    private void runOnce(LongConsumer ticker) throws InterruptedException {
        long wait = readers.isEmpty() ? 5 * TICK_NANOS : TICK_NANOS;
        Event first = queue.poll(wait, TimeUnit.NANOSECONDS);
        long now = nanoClock.getAsLong();
        ticker.accept(now);
        List<Event> events = new ArrayList<>(first == null ? List.of() : List.of(first));
        queue.drainTo(events, BATCH);
        for (Event event : events) {
            if (!tryAppend(event)) {
                dropped.increment();
            }
        }
        serve(now);
    }

    private Event snapshot() {
        return new Event(
                clock.millis(), node, 0, projection.snapshot(journal.oldest(), journal.newest()));
    }

    private void serve(long now) {
        for (Iterator<EventReader> each = readers.iterator(); each.hasNext(); ) {
            EventReader reader = each.next();
            if (reader.isClosed()) {
                each.remove();
            } else if (isStopping) {
                reader.end();
            } else {
                try {
                    reader.advance(journal, now);
                } catch (IOException e) {
                    warn("cannot read the event journal", e);
                    reader.end();
                }
            }
        }
    }

    /** Logs at most one warning per minute, because a full disk stays full. */
    private void warn(String message, IOException cause) {
        long now = nanoClock.getAsLong();
        if (now - warnedNanos >= WARN_NANOS) {
            warnedNanos = now;
            LOG.warn("{}: {}", message, cause.getMessage());
        }
    }

    /** Ends all streams and stops the thread. Returns whether it ended in time. */
    public boolean stop() {
        isStopping = true;
        isClosed = true;
        Thread started = thread;
        try {
            if (started != null && !started.join(STOP_TIMEOUT)) {
                LOG.warn("the event thread did not stop in time");
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return true;
    }

    /** Stops the thread and closes the journal. */
    @Override
    public void close() throws IOException {
        if (stop()) {
            journal.close();
        }
    }
}
