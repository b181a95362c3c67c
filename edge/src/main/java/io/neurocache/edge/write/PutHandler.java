package io.neurocache.edge.write;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.catalog.ObjectCatalog;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.BodyDigest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.CacheTag;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.rules.MediaTypes;
import io.neurocache.edge.rules.ResponseTimes;
import io.neurocache.edge.store.ObjectWriter;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredKey;
import io.neurocache.edge.store.Variants;
import io.neurocache.slab.Slab;
import java.util.HexFormat;
import java.util.Objects;

/**
 * Handles {@code PUT /cache/{key}}. The body is written to the slab as it arrives. The complete
 * object is staged in the slab, and the key is purged on every edge; only then is the object
 * published and the client gets its response. No client sees the new version and then the old one,
 * and a crash in between loses neither ({@link StagedPuts}).
 *
 * <p>If the client disconnects during the purge, the object is published anyway: what it replaces
 * is already gone.
 *
 * <p>Confined to the exchange's event loop.
 */
final class PutHandler implements Exchange.BodyReceiver, Exchange.Listener {
    /** The default of {@code curl --data}, which says nothing about the content. */
    private static final String FORM = "application/x-www-form-urlencoded";

    private static final String[] KEPT = {
        "Content-Encoding",
        "Content-Language",
        "Content-Disposition",
        "Cache-Control",
        "CDN-Cache-Control",
        "Expires",
        "Cache-Tag",
        "Surrogate-Key",
        "Access-Control-Allow-Origin",
        "Link",
        "X-Content-Type-Options",
    };

    private final ObjectApi.Shared shared;
    private final Exchange exchange;
    private final String key;
    private final WritePreconditions condition;
    private final Fields storedFields;
    private final ObjectWriter writer;
    private final BodyDigest digest = new BodyDigest();
    private final long startNanos;
    private Phase phase = Phase.RECEIVING;

    /** Its slot among the PUTs of the key that record purges; valid in {@link Phase#PURGING}. */
    private int trackerSlot;

    /** The staged object with a reference. */
    private long staged = Slab.NONE;

    private enum Phase {
        /** Receiving the body. */
        RECEIVING,
        /** The body is complete; waiting for other writes of the key and for the purge. */
        PURGING,
        DONE
    }

    private PutHandler(
            ObjectApi.Shared shared, Exchange exchange, String key, WritePreconditions condition) {
        this.shared = shared;
        this.exchange = exchange;
        this.key = key;
        this.condition = condition;
        this.startNanos = shared.clock().nanoTime();
        this.storedFields = storedFields(exchange.request().fields(), key);
        this.writer =
                shared.store().headlessWriter(CacheKey.bytes(key), exchange.requestBodyLength());
    }

    /** Handles a PUT, or rejects it before the body is sent. */
    static void start(ObjectApi.Shared shared, Exchange exchange, String key) {
        WritePreconditions condition = new WritePreconditions(shared, exchange, key);
        if (exchange.request().fields().contains("Content-Range")) {
            shared.responses().text(exchange, 400, "Partial PUT (Content-Range) is not supported.");
        } else if (CacheTag.of(exchange.request().fields()).dropped() > 0) {
            shared.responses()
                    .text(
                            exchange,
                            400,
                            "A tag may have "
                                    + CacheTag.MAX_TAG_CHARS
                                    + " printable ASCII characters.");
        } else if (exchange.requestBodyLength() > shared.maxBodyBytes()) {
            tooLarge(shared, exchange);
        } else if (!condition.holds()) {
            // Checked again after the body has arrived, because other writes may come first.
            shared.responses().preconditionFailed(exchange);
        } else {
            PutHandler putHandler = new PutHandler(shared, exchange, key, condition);
            exchange.setListener(putHandler);
            exchange.receiveBody(putHandler);
        }
    }

    private Fields storedFields(Fields sent, String key) {
        long now = shared.clock().millis();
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
        String tag = HexFormat.of().toHexDigits(shared.environment().random().nextLong());
        storedFields.add("Date", HttpDate.format(now));
        storedFields.add("Last-Modified", HttpDate.format(now));
        storedFields.add("ETag", '"' + tag + '"');
        return storedFields.add("Accept-Ranges", "bytes").build();
    }

    private byte[] meta(long asOfIndex) {
        Freshness freshness = freshness(storedFields, shared.clock().millis());
        return StoredHead.encode(
                StoredHead.Provenance.UPLOAD, 0, 200, freshness, asOfIndex, storedFields);
    }

    private static Freshness freshness(Fields fields, long now) {
        return Freshness.ofUpload(new ResponseHead(200, fields), new ResponseTimes(now, now));
    }

    @Override
    public void data(ByteBuf data) {
        try {
            if (phase == Phase.RECEIVING) {
                write(data);
            }
        } finally {
            data.release();
        }
    }

    private void write(ByteBuf data) {
        if (writer.written() + data.readableBytes() > shared.maxBodyBytes()) {
            abandon();
            tooLarge(shared, exchange);
            return;
        }
        digest.update(data.nioBuffers());
        switch (writer.write(data)) {
            case OK -> {}
            case FULL -> noSpace();
            case TOO_LARGE -> {
                abandon();
                tooLarge(shared, exchange);
            }
        }
    }

    @Override
    public void end(Fields trailers) {
        if (phase != Phase.RECEIVING) {
            return;
        }
        byte[] stagedKey = StoredKey.ofPut(CacheKey.bytes(key), 0);
        if (!shared.store().fits(stagedKey, meta(0), writer.written())) {
            // Checked before the old object is purged: a head with hundreds of fields may not fit.
            noSpace();
            return;
        }
        phase = Phase.PURGING;
        boolean entered =
                shared.keyLocks()
                        .lock(
                                key,
                                condition.lockMode(),
                                work -> ClusterCommands.execute(exchange, work),
                                this::stageAndPurge);
        if (!entered) {
            abandon();
            shared.responses().overloaded(exchange);
        }
    }

    private void stageAndPurge() {
        if (!condition.holds()) {
            shared.keyLocks().unlock(key);
            abandon();
            shared.responses().preconditionFailed(exchange);
            return;
        }
        // First, because StagedPuts leaves keys alone whose purges are being recorded.
        trackerSlot = shared.variants().trackPurges(key);
        staged =
                writer.commit(
                        StoredKey.ofPut(CacheKey.bytes(key), trackerSlot),
                        meta(shared.cluster().appliedIndex()));
        if (staged == Slab.NONE) {
            releaseAll();
            noSpace();
            return;
        }
        shared.store().slab().stage(staged);
        shared.commands().supersede(exchange, held(), this::onPurged);
    }

    private ObjectCatalog.Held held() {
        long now = shared.clock().millis();
        long expires = now / 1000 + freshness(storedFields, now).ttlSeconds(now);
        ObjectCatalog.Content content =
                new ObjectCatalog.Content(writer.written(), digest.finish(), Math.max(0, expires));
        return new ObjectCatalog.Held(key, content);
    }

    private void onPurged(Cluster.Outcome outcome) {
        switch (outcome) {
            case Cluster.Outcome.Done(long index, boolean isFound) ->
                    publish(outcome, index, isFound);
            case Cluster.Outcome.Pending(long index, boolean isFound, var _) ->
                    publish(outcome, index, isFound);
            case Cluster.Outcome.Unknown unknown -> {
                boolean isRejected =
                        switch (unknown.reason()) {
                            case REJECTED, OVERLOADED -> true;
                            case NO_LEADER, TIMEOUT -> false;
                        };
                phase = Phase.DONE;
                if (isRejected) {
                    shared.store().slab().remove(staged);
                } else {
                    shared.stagedPuts().add(key);
                }
                releaseAll();
                shared.commands().respondUnconfirmed(exchange, unknown);
            }
        }
    }

    private void publish(Cluster.Outcome outcome, long index, boolean isFound) {
        ActivePurges activePurges = shared.cluster().activePurges();
        Variants.Put put = shared.variants().put(staged, meta(index), key, index, activePurges);
        if (put == Variants.Put.NO_SPACE) {
            // The cluster's catalog lists it here: StagedPuts publishes it later or reports it
            // gone.
            shared.stagedPuts().add(key);
        }
        releaseAll();
        phase = Phase.DONE;
        switch (put) {
            case CREATED -> stored(outcome, isFound ? 204 : 201);
            case REPLACED -> stored(outcome, 204);
            case SUPERSEDED -> {
                // Published and purged again by a later purge than its own.
                shared.counters().superseded.increment();
                respond(outcome, isFound ? 204 : 201);
            }
            case NO_SPACE -> noSpace();
        }
    }

    private void releaseAll() {
        if (staged != Slab.NONE) {
            shared.store().slab().release(staged);
        }
        shared.variants().untrackPurges(key, trackerSlot);
        shared.keyLocks().unlock(key);
    }

    private void stored(Cluster.Outcome outcome, int status) {
        shared.counters().stored.increment();
        long micros = Math.max(0, (shared.clock().nanoTime() - startNanos) / 1_000);
        CacheObserver.FillInfo how =
                new CacheObserver.FillInfo(writer.written(), CacheObserver.FillInfo.CLIENT, micros);
        shared.observer().stored(key, CacheObserver.NO_ID, how);
        respond(outcome, status);
    }

    private void respond(Cluster.Outcome outcome, int status) {
        if (outcome instanceof Cluster.Outcome.Pending pending) {
            shared.commands().respondPending(exchange, pending);
            return;
        }
        String tag = Objects.requireNonNull(storedFields.first("ETag"));
        shared.responses().empty(exchange, status, Fields.of("ETag", tag));
    }

    @Override
    public void failed(String reason) {
        abandonBody();
    }

    @Override
    public void writable() {
        // The response is a small head without a body.
    }

    @Override
    public void closed(boolean complete) {
        abandonBody();
    }

    private void noSpace() {
        abandon();
        shared.counters().notStored.increment();
        shared.responses().text(exchange, 507, "The cache has no space for this object.");
    }

    /** Drops the object if its body is incomplete. */
    private void abandonBody() {
        if (phase == Phase.RECEIVING) {
            abandon();
        }
    }

    private void abandon() {
        phase = Phase.DONE;
        writer.abort();
    }

    private static void tooLarge(ObjectApi.Shared shared, Exchange exchange) {
        String text = "The object is larger than the limit of " + shared.maxBodyBytes() + " bytes.";
        shared.responses().text(exchange, 413, text);
    }
}
