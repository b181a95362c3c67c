package io.neurocache.edge.cache.response;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.ContentCoding;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.compression.Compressor;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds a response back while its delta is made, so that the first visitor who returns after a
 * deployment gets the delta too. On a miss, it first waits for the body to arrive.
 *
 * <p>The wait ends when a slow link would have carried the whole response, and the client then gets
 * that response. The delta is made from the very object that the lookup has granted, so the wait
 * does not affect the purge guarantee.
 *
 * <p>An instance owns the response until it passes it on, and is confined to the exchange's event
 * loop.
 */
final class DeltaWait implements Exchange.Listener {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time for one byte at 1.6 Mbit/s, which is a phone with poor reception. */
    private static final long SLOW_LINK_NANOS_PER_BYTE = 5_000;

    /** The factor by which gzip usually shrinks a script. */
    private static final int USUAL_COMPRESSION = 4;

    private final Compressor compressor;
    private final SteadyClock clock;
    private final Exchange exchange;
    private final SelectedResponse whole;
    private final long dictionary;
    private final Consumer<SelectedResponse> send;
    private final long startNanos;

    private @Nullable Future<?> deadline;
    private boolean hasBody;
    private boolean isOver;

    /**
     * Creates a wait, and takes ownership of the response.
     *
     * @param dictionary the result of {@link #wantedDictionary}
     * @param send takes ownership of either the delta or the whole response, unless the client has
     *     disconnected
     */
    DeltaWait(
            Compressor compressor,
            SteadyClock clock,
            Exchange exchange,
            SelectedResponse whole,
            long dictionary,
            Consumer<SelectedResponse> send) {
        this.compressor = compressor;
        this.clock = clock;
        this.exchange = exchange;
        this.whole = whole;
        this.dictionary = dictionary;
        this.send = send;
        this.startNanos = clock.nanoTime();
    }

    /**
     * Returns the ID of the dictionary for whose delta a request should wait, or {@link
     * DictionaryRules#NONE} if the selected response should be sent at once.
     */
    static long wantedDictionary(CacheRequest request, StoredHead selected, Compressor compressor) {
        if (selected.coding() == ContentCoding.DICTIONARY || selected.isSliced()) {
            return DictionaryRules.NONE;
        }
        Fields fields = request.head().fields();
        long offered = DictionaryRules.offered(fields);
        return offered != DictionaryRules.NONE
                        && request.head().method().equals("GET")
                        && request.storePolicy().compresses()
                        && !Conditional.isConditional(fields)
                        && CompressionRules.allowsTransform(fields)
                        && DictionaryRules.getsDeltas(request.key(), selected.response())
                        && CompressedCopies.allowsDelta(selected, fields)
                        && compressor.mayMakeDelta(request.key(), offered)
                ? offered
                : DictionaryRules.NONE;
    }

    void start() {
        limitTo(whole.length());
        exchange.setListener(this);
        if (!isOver) {
            whole.body().follow(this::onProgress);
        }
    }

    /** Sets the deadline for a body of the given length, which is -1 if it is unknown. */
    private void limitTo(long length) {
        boolean isEncoded = whole.head().coding() != null || whole.head().needsDecoding();
        long sentBytes = isEncoded ? length : length / USUAL_COMPRESSION;
        long nanos =
                length < 0
                        ? MAX_WAIT_NANOS
                        : Math.min(MAX_WAIT_NANOS, sentBytes * SLOW_LINK_NANOS_PER_BYTE);
        cancelDeadline();
        long leftNanos = startNanos + nanos - clock.nanoTime();
        deadline = exchange.eventLoop().schedule(this::sendWhole, leftNanos, TimeUnit.NANOSECONDS);
    }

    private void onProgress() {
        BodyReader body = whole.body();
        if (isOver || hasBody || body.state() == BodyReader.State.GROWING) {
            return;
        }
        hasBody = true;
        limitTo(body.available());
        ObjectRef object = body.stored();
        if (object == null
                || !compressor.makeDelta(
                        object, dictionary, delta -> exchange.onLoop(() -> onDelta(delta)))) {
            // Send in a separate task, because the body may be in the middle of its own callback.
            limitTo(0);
        }
    }

    private void onDelta(byte[] delta) {
        if (delta.length == 0) {
            sendWhole();
        } else if (end()) {
            ObjectRef object = Objects.requireNonNull(whole.body().stored());
            SelectedResponse response = SelectedResponse.ofDelta(object, dictionary, delta);
            Savings.report(exchange, object, response);
            whole.release();
            if (exchange.hold(delta.length)) {
                send.accept(response);
            }
        }
    }

    private void sendWhole() {
        if (end()) {
            send.accept(whole);
        }
    }

    @Override
    public void closed(boolean complete) {
        if (end()) {
            whole.release();
        }
    }

    /** Ends the wait, and returns false if it had already ended. */
    private boolean end() {
        boolean wasWaiting = !isOver;
        isOver = true;
        cancelDeadline();
        return wasWaiting;
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}
