package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.neurocache.edge.http.Fields;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Applies the changes of priority that the client of an HTTP/3 connection sends on its control
 * stream. A browser raises the priority of an image once its layout shows that the image is
 * visible. This class is confined to the connection's event loop.
 */
final class Http3Priorities {
    /** The type of the PRIORITY_UPDATE frame for a request (RFC 9218 §7.2). */
    static final long PRIORITY_UPDATE = 0xf0700;

    private final FrequencyLimit floodLimit;
    private final Consumer<Http3ErrorCode> onMalformed;

    /**
     * The places of the open streams by ID. The limit on concurrent streams bounds their number.
     */
    private final Map<Long, ResponseOrder.Place> places = new HashMap<>();

    /** A client may update a priority before it has opened any stream. */
    private long framesLeft = Http2Connection.PRIORITY_FRAMES_PER_REQUEST;

    /** The last stream whose priority was updated while it was not open, or -1 if there is none. */
    private long earlyStream = -1;

    private StreamPriority earlyPriority = StreamPriority.NONE;

    /**
     * Creates the priorities of a new connection.
     *
     * @param onMalformed closes the connection with the given error
     */
    Http3Priorities(FrequencyLimit floodLimit, Consumer<Http3ErrorCode> onMalformed) {
        this.floodLimit = floodLimit;
        this.onMalformed = onMalformed;
    }

    void opened(long streamId, ResponseOrder.Place place) {
        places.put(streamId, place);
        framesLeft += Http2Connection.PRIORITY_FRAMES_PER_REQUEST;
        if (streamId == earlyStream) {
            place.update(earlyPriority);
        }
    }

    void closed(long streamId) {
        places.remove(streamId);
    }

    /** Applies the payload of a PRIORITY_UPDATE frame, which the caller must release. */
    void update(ByteBuf payload) {
        if (framesLeft > 0) {
            framesLeft--;
        } else {
            floodLimit.count();
        }
        long streamId = readStreamId(payload);
        if (streamId < 0) {
            onMalformed.accept(Http3ErrorCode.H3_FRAME_ERROR);
            return;
        }
        String value = payload.toString(StandardCharsets.ISO_8859_1);
        StreamPriority priority = StreamPriority.parse(Fields.of(StreamPriority.HEADER, value));
        ResponseOrder.Place place = places.get(streamId);
        if (place != null) {
            place.update(priority);
        } else if (streamId % Http3Connection.STREAM_ID_STEP == 0) {
            earlyStream = streamId;
            earlyPriority = priority;
        } else {
            onMalformed.accept(Http3ErrorCode.H3_ID_ERROR);
        }
    }

    /**
     * Reads a variable-length integer, whose first two bits encode its size (RFC 9000 §16). Returns
     * -1 if it is truncated.
     */
    private static long readStreamId(ByteBuf payload) {
        if (!payload.isReadable()) {
            return -1;
        }
        int first = payload.readUnsignedByte();
        int moreBytes = (1 << (first >> 6)) - 1;
        if (!payload.isReadable(moreBytes)) {
            return -1;
        }
        long id = first & 0x3f;
        for (int i = 0; i < moreBytes; i++) {
            id = (id << 8) | payload.readUnsignedByte();
        }
        return id;
    }
}
