package io.neurocache.edge.handler.write;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.handler.write.UploadCopies.Result;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Cluster.Outcome;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.ObjectCatalog.Held;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.BodyWriter;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StagedPutResolver;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StagedPuts.Staged;
import io.neurocache.edge.store.StoredHead;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles a single {@code PUT /cache/{key}} request.
 *
 * <p>The body is written to storage as it arrives. The complete object is then staged (stored but
 * not yet visible) on this node and on a second node, using {@link UploadCopies}. Finally, a single
 * Raft log entry purges the key and records the new version, along with the nodes that hold that
 * version. Those nodes publish the object once the entry is confirmed (see {@link StagedPuts}). As
 * a result, no client sees the old version after the new version, and a crash never loses the
 * current version.
 *
 * <p>The PUT continues even if the client disconnects after sending the body.
 *
 * <p>An instance is confined to the exchange's event loop.
 */
final class PutHandler implements Exchange.BodyReceiver, Exchange.Listener {
    /** The response header that reports how many nodes store the uploaded object. */
    private static final String COPIES = "NeuroCache-Copies";

    /**
     * The content type that {@code curl --data} sends by default. It is ignored because it says
     * nothing about the actual content.
     */
    private static final String FORM = "application/x-www-form-urlencoded";

    private static final List<String> KEPT =
            Stream.concat(
                            Stream.of(
                                    "Content-Encoding",
                                    "Content-Language",
                                    "Content-Disposition",
                                    "Cache-Control",
                                    "CDN-Cache-Control",
                                    "Expires",
                                    "Access-Control-Allow-Origin",
                                    "Link",
                                    "X-Content-Type-Options"),
                            CacheTag.ALL_FIELDS.stream())
                    .toList();

    private final SteadyClock clock;
    private final Cluster cluster;
    private final ObjectCatalog catalog;
    private final EdgeCounters counters;
    private final CacheObserver observer;
    private final ResponseStore store;
    private final StagedPuts stagedPuts;
    private final StagedPutResolver resolver;
    private final WriteGate gate;
    private final WriteReplies replies;
    private final SyntheticResponses responses;
    private final long maxBodyBytes;

    private final Exchange exchange;
    private final String key;
    private final Fields storedFields;
    private final BodyWriter writer;
    private final long startNanos;
    private final long version;
    private final UploadCopies copies;
    private boolean isReceiving = true;

    /** The action to run once the writer has staged the object or has failed. */
    private @Nullable Runnable whenWritten;

    /**
     * The node that holds the second copy, if any. The copy was completed at {@code copiedNanos}.
     */
    private @Nullable Peer second;

    private long copiedNanos;

    /** Creates a handler for each request and supplies its dependencies. */
    interface Factory {
        PutHandler create(Exchange exchange, String key);
    }

    PutHandler(
            EdgeContext context,
            ResponseStore store,
            StagedPuts stagedPuts,
            StagedPutResolver resolver,
            WriteGate gate,
            WriteReplies replies,
            SyntheticResponses responses,
            UploadCopies.Factory copies,
            Exchange exchange,
            String key) {
        this.clock = context.clock();
        this.cluster = context.cluster();
        this.catalog = context.catalog();
        this.counters = context.counters();
        this.observer = context.observer();
        this.store = store;
        this.stagedPuts = stagedPuts;
        this.resolver = resolver;
        this.gate = gate;
        this.replies = replies;
        this.responses = responses;
        this.maxBodyBytes = store.maxBodyBytes(context.limits());
        this.exchange = exchange;
        this.key = key;
        this.startNanos = clock.nanoTime();
        this.version = context.environment().random().nextLong(1, UploadStep.MAX_VERSION);
        this.copies = copies.create(exchange.eventLoop(), key, version);
        this.storedFields = storedFields(exchange.request().fields(), key);
        this.writer =
                new BodyWriter(
                        store,
                        CacheKey.bytes(key),
                        null,
                        exchange.requestBodyLength(),
                        exchange.eventLoop(),
                        this::written);
    }

    /** Starts receiving the request body. */
    void start() {
        exchange.setListener(this);
        exchange.receiveBody(this);
    }

    private Fields storedFields(Fields sent, String key) {
        long now = clock.wallMillis();
        Fields endToEnd = HopByHop.endToEnd(sent);
        Fields.Builder storedFields = Fields.builder();
        for (String name : KEPT) {
            endToEnd.all(name).forEach(value -> storedFields.add(name, value));
        }
        String stated = endToEnd.first("Content-Type");
        String type = stated == null || stated.equals(FORM) ? MediaTypes.ofName(key) : stated;
        if (type != null) {
            storedFields.add("Content-Type", type);
        }

        // Sandbox the object, because it may be served on the same host as the dashboard, where an
        // uploaded script could use an operator's session.
        storedFields.add("Content-Security-Policy", "sandbox");
        storedFields.add("Date", HttpDate.format(now));
        storedFields.add("Last-Modified", HttpDate.format(now));
        storedFields.add("ETag", tag());
        return storedFields.add("Accept-Ranges", "bytes").build();
    }

    @Override
    public void data(ByteBuf data) {
        if (isReceiving && writer.received() + data.readableBytes() > maxBodyBytes) {
            abandon();
            replies.tooLarge(exchange, maxBodyBytes);
        }
        if (!isReceiving) {
            data.release();
            return;
        }
        writer.append(data);
        if (writer.isFull()) {
            exchange.pauseBody();
        }
    }

    private void written() {
        if (writer.isActive()) {
            if (!writer.isFull()) {
                exchange.resumeBody();
            }
        } else if (whenWritten != null) {
            whenWritten.run();
        } else if (isReceiving) {
            notStored();
        }
    }

    @Override
    public void end(Fields trailers) {
        if (!isReceiving) {
            return;
        }
        isReceiving = false;
        if (!gate.lock(exchange, key, this::stage)) {
            abandon();
        }
    }

    private void stage() {
        if (!store.isWritable(CacheKey.bytes(key))) {
            // Fail the write while the disk is not writable, because the previous upload may still
            // be unpublished and the precondition check would overlook it.
            writer.stop();
        }
        long now = clock.millis();
        Freshness freshness =
                Freshness.ofUpload(
                        new ResponseHead(200, storedFields),
                        new ResponseTimes(now, now, clock.wallMillis()));
        Runnable rejection = gate.rejection(exchange, key);
        if (rejection != null || !freshness.isServable(now)) {
            gate.unlock(key);
            abandon();
            if (rejection == null) {
                responses.text(
                        exchange,
                        400,
                        "Nothing was changed: the object would expire immediately. Give it a longer"
                                + " lifetime, or use no-cache without a lifetime.");
            } else {
                rejection.run();
            }
            return;
        }
        byte[] meta =
                StoredHead.encodeUpload(
                        freshness,
                        cluster.appliedIndex(),
                        storedFields,
                        TagHashes.of(storedFields));
        long expires = Math.max(0, clock.wallMillis() / 1000 + freshness.ttlSeconds(now));
        whenWritten = () -> copy(expires);
        writer.finish(object -> stagedPuts.stage(key, version, object, meta));
        written();
    }

    private void copy(long expires) {
        Staged staged = writer.isDone() ? stagedPuts.find(key, version) : null;
        writer.close();
        if (staged == null) {
            gate.unlock(key);
            notStored();
            return;
        }
        staged.setAttended(true);
        Held held = new Held(key, writer.written(), writer.slabWriter().checksum(), expires);
        copies.copy(result -> {
            switch (result) {
                case Result.Copied(Peer peer) -> commit(staged, held, peer);
                case Result.Alone() -> commit(staged, held, null);
                case Result.Full() -> {
                    drop(staged);
                    responses.text(
                            exchange,
                            507,
                            "No other node has space for a second copy. Nothing was changed.");
                }
                case Result.Unreachable() -> {
                    drop(staged);
                    responses.unavailable(
                            exchange,
                            "No other node could store a second copy because of a network or disk"
                                    + " problem. Nothing was changed. Try again.");
                }
            }
        });
    }

    private void commit(Staged staged, Held held, @Nullable Peer peer) {
        second = peer;
        copiedNanos = clock.nanoTime();
        List<Integer> others = peer == null ? List.of() : List.of(peer.member());
        Consumer<Outcome> done = replies.ofKey(key, outcome -> committed(staged, outcome));
        catalog.supersede(
                held, version, others, outcome -> exchange.onLoop(() -> done.accept(outcome)));
    }

    /**
     * Handles the outcome of the log entry. If the outcome is not final yet, the nodes that hold
     * the staged object determine the outcome later.
     */
    private void committed(Staged staged, Outcome outcome) {
        if (outcome instanceof Outcome.Unknown(Cluster.Reason reason, String _)
                && (reason == Cluster.Reason.REJECTED || reason == Cluster.Reason.OVERLOADED)) {
            notifySecondNode(UploadStep.Kind.DROP, 0);
            stagedPuts.drop(staged);
        }
        long index = resolver.confirm(outcome);
        if (index == 0) {
            respond(staged, outcome, StagedPuts.Result.STAGED);
            return;
        }
        notifySecondNode(UploadStep.Kind.PUBLISH, index);
        var result = new AtomicReference<>(StagedPuts.Result.STAGED);
        store.change(
                CacheKey.bytes(key),
                () -> result.set(resolver.publish(staged, index)),
                exchange.eventLoop(),
                () -> respond(staged, outcome, Objects.requireNonNull(result.get())));
    }

    private void respond(Staged staged, Outcome outcome, StagedPuts.Result result) {
        if (!(outcome instanceof Outcome.Unknown)) {
            report(result);
        }
        staged.setAttended(false);
        gate.unlock(key);
        // Count the second copy only if it is recent, because the second node drops its staged copy
        // if the log entry takes too long to arrive.
        boolean hasSecond =
                second != null
                        && clock.nanoTime() - copiedNanos
                                < StagedPutResolver.DROP_AFTER.toNanos() / 2;

        Fields fields = Fields.of("ETag", tag(), COPIES, hasSecond ? "2" : "1");
        if (result == StagedPuts.Result.LOST) {
            notStored();
        } else {
            replies.respond(
                    exchange,
                    outcome,
                    fields,
                    entry -> responses.empty(exchange, entry.isFound() ? 204 : 201, fields));
        }
    }

    private String tag() {
        return '"' + HexFormat.of().toHexDigits(version) + '"';
    }

    /**
     * Updates the counters and notifies the observer once the log entry is committed, even if the
     * object has not been published yet.
     */
    private void report(StagedPuts.Result result) {
        if (result == StagedPuts.Result.SUPERSEDED) {
            counters.superseded.increment();
        } else if (result != StagedPuts.Result.LOST) {
            counters.stored.increment();
            long micros = Math.max(0, (clock.nanoTime() - startNanos) / 1_000);
            CacheObserver.FillInfo how =
                    new CacheObserver.FillInfo(
                            writer.written(), CacheObserver.FillInfo.CLIENT, micros);
            observer.stored(key, CacheObserver.NO_ID, how);
        }
    }

    private void notifySecondNode(UploadStep.Kind kind, long index) {
        if (second != null) {
            copies.tell(second, kind, index);
        }
    }

    private void drop(Staged staged) {
        stagedPuts.drop(staged);
        gate.unlock(key);
    }

    @Override
    public void failed(String reason) {
        closed(false);
    }

    @Override
    public void closed(boolean complete) {
        if (isReceiving) {
            abandon();
        }
    }

    private void notStored() {
        abandon();
        counters.notStored.increment();
        if (!writer.wasInterrupted() && store.isWritable(CacheKey.bytes(key))) {
            responses.text(exchange, 507, "The cache has no space for this object.");
        } else {
            responses.unavailable(
                    exchange, "This node's cache disk has stalled or failed. Try another node.");
        }
    }

    private void abandon() {
        isReceiving = false;
        writer.close();
        exchange.resumeBody();
    }
}
