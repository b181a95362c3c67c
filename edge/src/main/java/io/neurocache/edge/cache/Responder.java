package io.neurocache.edge.cache;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.coherence.TagHashes;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.rules.ByteRanges;
import io.neurocache.edge.rules.CacheStatus;
import io.neurocache.edge.rules.Conditional;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredHead;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a selected response: completely, as one or several ranges, or as 304 or 412.
 *
 * <p>Confined to the exchange's event loop.
 */
public final class Responder {
    private static final String[] PRECONDITIONS = {
        "If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since"
    };

    /** Age, Cache-Status, Content-Length and Content-Range. */
    private static final int MAX_OWN_LINES = 4;

    private final EdgeClock clock;

    private final IntSupplier self;

    /**
     * Creates a responder.
     *
     * @param self returns this edge's ID in its cluster
     */
    public Responder(EdgeClock clock, IntSupplier self) {
        this.clock = clock;

        this.self = self;
    }

    /**
     * Sends a response. Takes ownership of the selected response.
     *
     * @param peer the peer that sent the request; null for clients
     * @param cacheStatus how the request was handled
     */
    void send(
            Exchange exchange,
            @Nullable PeerRequestInfo peer,
            SelectedResponse selectedResponse,
            CacheStatus cacheStatus) {
        RequestHead request = exchange.request();
        long now = clock.millis();
        Fields.Builder fields = Fields.builder(MAX_OWN_LINES);
        fields.add(
                "Age", Long.toString(selectedResponse.head().freshness().currentAgeSeconds(now)));
        Supplier<Fields> trailers = () -> Fields.EMPTY;
        if (peer == null) {
            fields.add(CacheStatus.NAME, cacheStatus.fieldValue());
        } else {
            MemorySegment tags = selectedResponse.head().encodedTags();
            if (tags.byteSize() > 0) {
                fields.add(TagHashes.FIELD, TagHashes.fieldValue(tags));
            }
            PeerResponseInfo info = peerResponse(selectedResponse, cacheStatus);
            fields.add(PeerRequestInfo.NAME, info.fieldValue());
            if (info.checksum().isEmpty()) {
                fields.add("Trailer", PeerRequestInfo.NAME);
                trailers =
                        () ->
                                Fields.of(
                                        PeerRequestInfo.NAME,
                                        peerResponse(selectedResponse, cacheStatus).fieldValue());
            }
        }

        Response response = new Response(exchange, selectedResponse, fields, trailers);
        if (hasPrecondition(request.fields()) && respondToPrecondition(response, now)) {
            return;
        }
        if (selectedResponse.length() <= 0 || !request.fields().contains("Range")) {
            whole(response);
            return;
        }
        switch (ByteRanges.select(
                request, headOf(selectedResponse), selectedResponse.length(), now)) {
            case ByteRanges.Whole() -> whole(response);
            case ByteRanges.Single single -> single(response, single);
            case ByteRanges.Multi multi -> multi(response, multi);
            case ByteRanges.Unsatisfiable() -> unsatisfiable(response);
        }
    }

    private PeerResponseInfo peerResponse(SelectedResponse response, CacheStatus cacheStatus) {
        StoredHead head = response.head();
        return new PeerResponseInfo(
                self.getAsInt(),
                head.asOfIndex(),
                cacheStatus instanceof CacheStatus.Forwarded,
                head.provenance() == StoredHead.Provenance.UPLOAD,
                response.body().checksum());
    }

    /** What the methods below need to send a response. */
    private record Response(
            Exchange exchange,
            SelectedResponse selected,
            Fields.Builder fields,
            Supplier<Fields> trailers) {}

    private static boolean hasPrecondition(Fields fields) {
        for (String name : PRECONDITIONS) {
            if (fields.contains(name)) {
                return true;
            }
        }
        return false;
    }

    private static ResponseHead headOf(SelectedResponse selectedResponse) {
        return new ResponseHead(selectedResponse.head().status(), selectedResponse.head().fields());
    }

    private static boolean respondToPrecondition(Response response, long now) {
        SelectedResponse selectedResponse = response.selected();
        // For an object that a client PUT, this edge is the origin. Otherwise only the real origin
        // evaluates If-Match.
        Conditional.Role role =
                selectedResponse.head().provenance() == StoredHead.Provenance.UPLOAD
                        ? Conditional.Role.ORIGIN
                        : Conditional.Role.CACHE;
        RequestHead request = response.exchange().request();
        return switch (Conditional.evaluate(request, headOf(selectedResponse), role, now)) {
            case PROCEED -> false;
            case NOT_MODIFIED -> {
                Fields fields = Conditional.notModifiedFields(selectedResponse.head().fields());
                headOnly(response, 304, fields);
                yield true;
            }
            case PRECONDITION_FAILED -> {
                response.fields().add("Content-Length", "0");
                headOnly(response, 412, Fields.EMPTY);
                yield true;
            }
        };
    }

    private static void headOnly(Response response, int status, Fields more) {
        response.selected().release();
        // The origin's fields come first, so that its Cache-Status precedes ours.
        Fields fields = more.toBuilder().addAll(response.fields().build()).build();
        ResponseHead head = new ResponseHead(status, fields);
        response.exchange().respond(head, Unpooled.EMPTY_BUFFER, false);
    }

    private static void whole(Response response) {
        SelectedResponse selectedResponse = response.selected();
        if (selectedResponse.length() >= 0 && selectedResponse.head().status() != 204) {
            response.fields().add("Content-Length", Long.toString(selectedResponse.length()));
        }
        if (respond(response, selectedResponse.head().status()) && !sentAtOnce(response)) {
            boolean known = selectedResponse.length() >= 0;
            sendParts(
                    response,
                    BodyPart.whole(known ? selectedResponse.length() : BodyPart.TO_THE_END),
                    "");
        }
    }

    /** Sends a body at once if it is small and contiguous, as most are. Returns whether it did. */
    private static boolean sentAtOnce(Response response) {
        Exchange exchange = response.exchange();
        ByteBuf bytes =
                exchange.isWritable()
                        ? response.selected().body().takeWhole(2 * BodySender.CHUNK_BYTES)
                        : null;
        if (bytes == null) {
            return false;
        }

        exchange.writeBody(bytes);
        exchange.finish(Fields.EMPTY);
        return true;
    }

    private static void single(Response response, ByteRanges.Single part) {
        long length = response.selected().length();
        response.fields().add("Content-Range", ByteRanges.contentRange(part, length));
        response.fields().add("Content-Length", Long.toString(part.length()));
        if (respond(response, 206)) {
            sendParts(response, List.of(new BodyPart("", part.first(), part.length())), "");
        }
    }

    private static void multi(Response response, ByteRanges.Multi multi) {
        SelectedResponse selectedResponse = response.selected();
        String boundary = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        Fields own = selectedResponse.head().fields();
        String type = own.first("Content-Type");
        List<BodyPart> parts = new ArrayList<>();
        for (ByteRanges.Single part : multi.parts()) {
            String before = ByteRanges.partHead(boundary, type, part, selectedResponse.length());
            parts.add(new BodyPart(before, part.first(), part.length()));
        }
        long total = ByteRanges.multipartLength(boundary, type, multi, selectedResponse.length());
        Fields.Builder fields = own.toBuilder().addAll(response.fields().build());
        fields.set("Content-Type", ByteRanges.multipartType(boundary));
        fields.add("Content-Length", Long.toString(total));
        selectedResponse.block().release();
        ResponseHead head = new ResponseHead(206, fields.build());
        response.exchange().respond(head, Unpooled.EMPTY_BUFFER, true);
        sendParts(response, parts, ByteRanges.multipartEnd(boundary));
    }

    private static void unsatisfiable(Response response) {
        long length = response.selected().length();
        response.fields().add("Content-Range", ByteRanges.unsatisfiedContentRange(length));
        response.fields().add("Content-Length", "0");
        headOnly(response, 416, Fields.EMPTY);
    }

    /** Sends the head with the field lines as they are stored. Returns whether a body follows. */
    private static boolean respond(Response response, int status) {
        SelectedResponse selectedResponse = response.selected();
        Exchange exchange = response.exchange();
        boolean bodyFollows =
                selectedResponse.length() != 0 && !exchange.request().method().equals("HEAD");
        if (selectedResponse.head().hasCacheStatus()) {
            // The origin's Cache-Status must precede ours, so the lines are decoded.
            selectedResponse.block().release();
            Fields own = selectedResponse.head().fields();
            Fields fields = own.toBuilder().addAll(response.fields().build()).build();
            exchange.respond(new ResponseHead(status, fields), Unpooled.EMPTY_BUFFER, bodyFollows);
        } else {
            ResponseHead head = new ResponseHead(status, response.fields().build());
            exchange.respond(head, selectedResponse.block(), bodyFollows);
        }
        if (!bodyFollows) {
            selectedResponse.body().release();
        }
        return bodyFollows;
    }

    private static void sendParts(Response response, List<BodyPart> parts, String after) {
        BodyReader body = response.selected().body();
        BodySender sender =
                new BodySender(response.exchange(), body, parts, after, response.trailers());

        response.exchange().setListener(sender);
        body.follow(sender::progress);
    }
}
