package io.neurocache.edge.cache.response;

import io.neurocache.edge.store.compression.Compressor;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.http.rules.ImageRules;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.model.config.RouteKey;
import java.util.function.Consumer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.cache.fill.OriginAllowance;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.Expiry;
import io.neurocache.edge.cache.response.BodySender.BodyPart;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.CopyVersion;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.SurrogateControl;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SelectedVariant;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredHead;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a cached response to a client or peer. Depending on the request's preconditions and ranges,
 * the result is the full response, one or more byte ranges, or a 304, 412 or 416 status.
 *
 * <p>Each method must be called on the event loop of the given exchange.
 */
public final class Responder {
    /**
     * The usual maximum number of headers added to a stored response: Age, Cache-Status,
     * Content-Length and Content-Range.
     */
    private static final int MAX_ADDED_HEADERS = 4;

    /** The memory that describes one part of a multipart response, not counting its headers. */
    private static final int PART_BYTES = 80;

    private final SteadyClock clock;
    private final UpstreamSelector upstreams;
    private final OriginAllowance allowance;
    private final Compressor compressor;

    /** Creates a responder that credits the bytes it sends to the given allowance. */
    public Responder(SteadyClock clock, UpstreamSelector upstreams, OriginAllowance allowance, Compressor compressor) {
        this.clock = clock;
        this.upstreams = upstreams;
        this.allowance = allowance;
        this.compressor = compressor;
    }

    /**
     * Sends the selected response and takes ownership of it. A client may get a converted image or
     * a new delta in its place, and its request may start the work on further copies.
     */
    public void send(
            Exchange exchange,
            CacheRequest request,
            SelectedResponse selected,
            CacheStatus cacheStatus) {
        if (request.peer() != null) {
            reply(exchange, request, selected, cacheStatus);
            return;
        }
        SelectedResponse response = withCopies(exchange, request, selected, cacheStatus);
        long dictionary = DeltaWait.wantedDictionary(request, response.head(), compressor);
        if (dictionary == DictionaryRules.NONE) {
            reply(exchange, request, response, cacheStatus);
        } else {
            Consumer<SelectedResponse> then = chosen -> reply(exchange, request, chosen, cacheStatus);
            new DeltaWait(compressor, clock, exchange, response, dictionary, then).start();
        }
    }

    /**
     * Reports a repeated request for a stored response to the compressor. Returns the response's
     * AVIF copy if the client should get it, and otherwise the response itself.
     */
    private SelectedResponse withCopies(
            Exchange exchange, CacheRequest request, SelectedResponse selected, CacheStatus status) {
        ObjectRef object = selected.body().stored();
        if (object == null
                || (status instanceof CacheStatus.Forwarded fetch
                        && fetch.sharing() == CacheStatus.Sharing.STORED)) {
            return selected;
        }
        compressor.requested(object);
        Route route = request.route();
        Fields sent = exchange.request().fields();
        if (route == null
                || !route.get(RouteKey.IMAGES)
                || !ImageRules.mayGetCopy(sent)
                || !ImageRules.isConvertible(object.head().response(), object.bodyLength())) {
            return selected;
        }
        compressor.convert(object, route.site());
        // A browser that already has the original needs no bytes at all.
        return object.head().hasImageCopy()
                        && !CompressionRules.isKnown(sent, object.head().fields())
                ? selected.asImageCopy()
                : selected;
    }

    private void reply(
            Exchange exchange,
            CacheRequest request,
            SelectedResponse selected,
            CacheStatus cacheStatus) {
        long now = clock.millis();
        Reply reply = new Reply(exchange, request, selected);
        long age = selected.head().freshness().currentAgeSeconds(now);
        reply.fields.add("Age", Long.toString(age));
        if (request.peer() == null) {
            reply.fields.add(CacheStatus.NAME, cacheStatus.fieldValue());
        } else {
            reply.describeToPeer(upstreams.self(), cacheStatus);
        }
        reply.send(now);
    }

    /**
     * Tells the exchange how long its response will remain usable, so that the response can be
     * refreshed before it expires.
     *
     * @param length the length of the body in bytes, or -1 if it is unknown
     * @param variant supplies the selected variant. The variant is computed lazily because it is
     *     rarely needed.
     */
    public void announce(
            Exchange exchange,
            @Nullable Route route,
            StoredHead head,
            long length,
            Supplier<SelectedVariant> variant) {
        long lifetimeMillis = Expiry.lifetimeMillis(route, head, length);
        exchange.selected(
                Expiry.freshMillis(head.freshness(), clock.millis()),
                head.freshness().isSoftPurged() && !head.freshness().isPresetPage()
                        ? 0
                        : lifetimeMillis,
                variant);
    }

    /**
     * Returns the byte ranges that will be sent for this request. The list is empty if the response
     * will have no body.
     */
    public static List<ByteRanges.Single> rangesToSend(
            Exchange exchange, SelectedResponse selected, long now) {
        RequestHead request = exchange.request();
        ResponseHead response = selected.head().response();
        if (request.method().equals("HEAD")
                || Conditional.evaluate(request, response, Conditional.Role.CACHE, now)
                        != Conditional.Outcome.PROCEED) {
            return List.of();
        }
        return switch (ByteRanges.select(request, response, selected.length(), now)) {
            case ByteRanges.Whole() -> List.of(new ByteRanges.Single(0, selected.length() - 1));
            case ByteRanges.Single single -> List.of(single);
            case ByteRanges.Multi multi -> multi.parts();
            case ByteRanges.Unsatisfiable() -> List.of();
        };
    }

    /** Returns a random multipart boundary, which is unlikely to occur in the body. */
    private static String newBoundary() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Builds and sends a single response. */
    private final class Reply {
        private final Exchange exchange;
        private final CacheRequest cacheRequest;
        private final SelectedResponse selected;
        private final boolean isDecoded;

        /** Whether this is the original of an image that other clients get as AVIF. */
        private final boolean variesOnAccept;

        /** The headers that are generated for this response, in addition to the stored headers. */
        private final Fields.Builder fields = Fields.builder(MAX_ADDED_HEADERS);

        private Supplier<Fields> trailers = () -> Fields.EMPTY;

        Reply(Exchange exchange, CacheRequest cacheRequest, SelectedResponse selected) {
            this.exchange = exchange;
            this.cacheRequest = cacheRequest;
            this.selected = selected;
            this.isDecoded =
                    selected.head().needsDecoding()
                            && cacheRequest.peer() == null
                            && AcceptEncoding.addsGzip(exchange.request().fields());
            this.variesOnAccept =
                    selected.head().hasImageCopy()
                            && selected.head().coding() == null
                            && cacheRequest.peer() == null;
        }

        private void describeToPeer(int self, CacheStatus status) {
            MemorySegment tags = selected.head().encodedTags();
            if (tags.byteSize() > 0) {
                fields.add(TagHashes.FIELD, TagHashes.fieldValue(tags));
            }
            PeerResponseInfo info = peerResponse(self, status);
            fields.add(PeerRequestInfo.NAME, info.fieldValue());
            if (info.checksum().isEmpty()) {
                fields.add("Trailer", PeerRequestInfo.NAME);
                trailers =
                        () ->
                                Fields.of(
                                        PeerRequestInfo.NAME,
                                        peerResponse(self, status).fieldValue());
            }
        }

        private PeerResponseInfo peerResponse(int self, CacheStatus status) {
            StoredHead head = selected.head();
            return new PeerResponseInfo(
                    self,
                    // Report a slice as current, because it remains valid when the response that it
                    // belongs to is soft-purged.
                    Slice.isKey(cacheRequest.key()) ? PeerResponseInfo.NOW : head.asOfIndex(),
                    status instanceof CacheStatus.Forwarded fetch
                            && fetch.sharing() != CacheStatus.Sharing.COLLAPSED,
                    head.isUpload(),
                    selected.body().checksum(),
                    status instanceof CacheStatus.Forwarded validation
                            && validation.sharing() == CacheStatus.Sharing.PERSONAL);
        }

        private void send(long now) {
            if (cacheRequest.peer() != null && peerHasSameBody()) {
                headOnly(304, selected.head().fields());
                return;
            }
            switch (preconditions(now)) {
                case PROCEED -> sendContent(now);
                case NOT_MODIFIED -> notModified();
                case PRECONDITION_FAILED -> empty(412);
            }
        }

        private void notModified() {
            Fields stored = Conditional.notModifiedFields(selected.head().fields());
            headOnly(304, CompressionRules.ofNotModified(exchange.request().fields(), stored));
        }

        private void sendContent(long now) {
            RequestHead request = exchange.request();
            if (selected.length() <= 0 || !request.fields().contains("Range")) {
                whole();
                return;
            }
            switch (ByteRanges.select(
                    request, selected.head().response(), selected.length(), now)) {
                case ByteRanges.Whole() -> whole();
                case ByteRanges.Single single -> single(single);
                case ByteRanges.Multi multi -> multi(multi);
                case ByteRanges.Unsatisfiable() -> unsatisfiable();
            }
        }

        /** Returns whether the requesting peer already has an identical body. */
        private boolean peerHasSameBody() {
            CopyVersion theirs = CopyVersion.of(exchange.request().fields());
            OptionalInt checksum = selected.body().checksum();
            return theirs != null
                    && checksum.isPresent()
                    && theirs.isSame(
                            CopyVersion.of(
                                    selected.head().response(),
                                    selected.length(),
                                    checksum.getAsInt()));
        }

        private Conditional.Outcome preconditions(long now) {
            // This node acts as the origin for uploaded objects. For all other objects, If-Match is
            // left to the real origin.
            boolean isUpload = selected.head().isUpload();
            Conditional.Role role = isUpload ? Conditional.Role.ORIGIN : Conditional.Role.CACHE;
            return Conditional.isConditional(exchange.request().fields())
                    ? Conditional.evaluate(
                            exchange.request(), selected.head().response(), role, now)
                    : Conditional.Outcome.PROCEED;
        }

        private void headOnly(int status, Fields more) {
            selected.release();

            respondAfter(more, status, false);
        }

        private void whole() {
            if (isCompressedOnTheFly()) {
                compressed();
                return;
            }
            ObjectRef object = selected.body().stored();
            if (object != null) {
                Savings.report(exchange, object, selected);
            }
            if (selected.length() >= 0 && !isDecoded && selected.head().status() != 204) {
                fields.add("Content-Length", Long.toString(selected.length()));
            }
            if (respond(selected.head().status()) && !trySendImmediately()) {
                sendParts(wholeBody(), "");
            }
        }

        /** Returns whether the client should get gzip although no complete copy is stored yet. */
        private boolean isCompressedOnTheFly() {
            StoredHead head = selected.head();
            if (head.stage() != CompressedCopies.Stage.PENDING || head.needsDecoding()) {
                return false;
            }
            long length = selected.length();
            return (length < 0 || length >= CompressionRules.MIN_BYTES)
                    && cacheRequest.storePolicy().compresses()
                    && CompressedCopies.allowsGzip(head, exchange.request().fields())
                    && CompressionRules.allowsTransform(exchange.request().fields())
                    && selected.body().mayCompress();
        }

        private void compressed() {
            boolean bodyFollows = !exchange.request().method().equals("HEAD");
            StoredHead head = selected.head();
            respondAfter(CompressionRules.ofOnTheFly(head.fields()), head.status(), bodyFollows);
            if (bodyFollows) {
                BodySender sender = sender(wholeBody(), "");
                sender.compress();
                sender.start();
            } else {
                selected.release();
            }
        }

        private List<BodyPart> wholeBody() {
            return BodyPart.whole(selected.length() >= 0 ? selected.length() : BodyPart.TO_THE_END);
        }

        /**
         * Sends the body in a single write if it is small and contiguous, as most bodies are.
         * Returns whether the body was sent.
         */
        private boolean trySendImmediately() {
            ByteBuf bytes =
                    exchange.isWritable() && !isDecoded
                            ? selected.body().takeWhole(2 * BodySender.CHUNK_BYTES)
                            : null;
            if (bytes == null) {
                return false;
            }

            exchange.writeBody(bytes);
            exchange.finish(Fields.EMPTY);
            return true;
        }

        private void single(ByteRanges.Single part) {
            long length = selected.length();
            fields.add("Content-Range", ByteRanges.contentRange(part, length));
            fields.add("Content-Length", Long.toString(part.length()));
            if (respond(206)) {
                sendParts(List.of(new BodyPart("", part.first(), part.length())), "");
            }
        }

        private void multi(ByteRanges.Multi multi) {
            String boundary = newBoundary();
            Fields own = selected.head().fields();
            List<String> texts =
                    ByteRanges.delimiters(
                            boundary, own.first("Content-Type"), multi, selected.length());
            List<BodyPart> parts = new ArrayList<>();
            long total = texts.getLast().length();
            for (ByteRanges.Single part : multi.parts()) {
                String before = texts.get(parts.size());
                parts.add(new BodyPart(before, part.first(), part.length()));
                total += before.length() + part.length();
            }
            if (!exchange.hold(
                    texts.stream().mapToLong(text -> PART_BYTES + text.length()).sum())) {
                selected.release();
                return;
            }
            fields.add("Content-Type", "multipart/byteranges; boundary=" + boundary);
            fields.add("Content-Length", Long.toString(total));
            respondAfter(own.toBuilder().remove("Content-Type").build(), 206, true);
            sendParts(parts, texts.getLast());
        }

        private void unsatisfiable() {
            fields.add("Content-Range", ByteRanges.unsatisfiedContentRange(selected.length()));
            empty(416);
        }

        private void empty(int status) {
            fields.add("Content-Length", "0");
            headOnly(status, Conditional.corsFields(selected.head().fields()));
        }

        /**
         * Sends the status and headers, reusing the stored header bytes when possible. Returns
         * whether a body follows.
         */
        private boolean respond(int status) {
            boolean bodyFollows =
                    selected.length() != 0 && !exchange.request().method().equals("HEAD");
            if (selected.head().hasCacheStatus()
                    || isDecoded
                    || variesOnAccept
                    || cacheRequest.differsFromKey()
                    || (isForSurrogate() && selected.head().hasSurrogateControl())) {
                // Decode the stored headers, because they or their URLs may need rewriting, the
                // origin's
                // Cache-Status must be placed before ours, or Surrogate-Control must be included.
                respondAfter(selected.head().fields(), status, bodyFollows);
            } else {
                ResponseHead head = new ResponseHead(status, fields.build());
                exchange.respond(
                        head, selected.head().block(ByteBufAllocator.DEFAULT), bodyFollows);
            }
            if (!bodyFollows) {
                selected.body().release();
            }
            return bodyFollows;
        }

        /**
         * Sends the stored headers followed by the generated headers, so that the origin's {@code
         * Cache-Status} precedes ours.
         */
        private void respondAfter(Fields stored, int status, boolean bodyFollows) {
            Fields own = isDecoded ? CompressionRules.ofDecoded(stored) : stored;
            Fields.Builder all =
                    cacheRequest
                            .toVisitor(status, variesOnAccept ? CompressionRules.ofImage(own) : own)
                            .toBuilder()
                            .addAll(fields.build());
            if (!isForSurrogate()) {
                all.remove(SurrogateControl.NAME);
            }
            exchange.respond(
                    new ResponseHead(status, all.build()), Unpooled.EMPTY_BUFFER, bodyFollows);
        }

        /** Returns whether the response goes to another cache that obeys Surrogate-Control. */
        private boolean isForSurrogate() {
            return cacheRequest.peer() != null
                    || SurrogateControl.isWantedBy(exchange.request().fields());
        }

        private void sendParts(List<BodyPart> parts, String after) {
            BodySender sender = sender(parts, after);
            if (isDecoded) {
                sender.decode();
            }
            sender.start();
        }

        private BodySender sender(List<BodyPart> parts, String after) {
            return new BodySender(exchange, allowance, selected.body(), parts, after, trailers);
        }
    }
}
