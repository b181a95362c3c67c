package io.neurocache.edge.cache.forwarding;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.exchange.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Holds the part of a request body that a {@link PassThrough} reads before it contacts the origin,
 * and decides how much to read.
 *
 * <p>Buffering keeps a slow client with a small body from tying up a worker on the origin. It also
 * lets the node supply a {@code Content-Length} that the client omitted. Without that header, WSGI
 * and CGI applications, including Django, see an empty body and report no error.
 *
 * <p>Instances are confined to the exchange's event loop.
 */
final class RequestBodyBuffer {
    /** The buffer limit that applies to every type of request body, in bytes. */
    private static final int MIN_BYTES = 128 << 10;

    /** The maximum number of bytes to buffer for a form of unknown length. */
    private static final int MAX_FORM_BYTES = 16 << 20;

    private static final int MAX_BLOCK_BYTES = 64 << 10;

    /** The media types of bodies that applications normally read in full before they respond. */
    private static final Pattern FORM =
            Pattern.compile(
                    "(?i)(multipart/form-data|application/(x-www-form-urlencoded|([\\w.-]+\\+)?json))\\s*(;|$)");

    private final Exchange exchange;
    private final boolean maySupplyLength;
    private final boolean isForm;

    /**
     * The route's {@code buffer-upload} setting in bytes, or 0 if the origin is not known to
     * require a length.
     */
    private final long requiredBytes;

    /**
     * The bytes received so far. They are copied because retaining even a one-byte chunk would keep
     * an entire read buffer alive. The blocks wrap arrays, so they need not be released.
     */
    private final List<ByteBuf> blocks = new ArrayList<>(1);

    private int length;
    private int capacity;

    RequestBodyBuffer(Exchange exchange, @Nullable Route route) {
        Fields fields = exchange.request().fields();
        Long setting = route == null ? null : route.find(RouteKey.BUFFER_UPLOAD);
        this.exchange = exchange;
        this.maySupplyLength = exchange.requestBodyLength() < 0 && !isFramingSigned(fields);
        this.isForm =
                maySupplyLength
                        && FORM.matcher(Objects.toString(fields.first("Content-Type"), ""))
                                .lookingAt();
        this.requiredBytes = maySupplyLength && setting != null ? setting : 0;
    }

    /** Returns whether a signature covers Transfer-Encoding, as it does with some S3 clients. */
    private static boolean isFramingSigned(Fields request) {
        return Objects.toString(request.first("Authorization"), "").contains("transfer-encoding");
    }

    /**
     * Returns whether the given number of additional bytes may be buffered. If not, the caller must
     * start streaming the body.
     */
    boolean accepts(int bytes) {
        long total = (long) length + bytes;
        return total <= Math.max(MIN_BYTES, requiredBytes)
                || (isForm && total <= Math.min(MAX_FORM_BYTES, exchange.maxBufferBytes()));
    }

    /** Appends a copy of the data. The caller retains ownership of the buffer. */
    void add(ByteBuf data) {
        while (data.isReadable()) {
            if (length == capacity) {
                int size = Math.min(Math.max(capacity, data.readableBytes()), MAX_BLOCK_BYTES);
                size = capacity < MIN_BYTES ? Math.min(size, MIN_BYTES - capacity) : size;
                blocks.add(Unpooled.wrappedBuffer(new byte[size]).clear());
                capacity += size;
            }
            int copied = Math.min(data.readableBytes(), capacity - length);
            blocks.getLast().writeBytes(data, copied);
            length += copied;
        }
    }

    /** Returns the buffered bytes as text, or null if there are more than 128 KiB. */
    @Nullable String shortText() {
        if (length > MIN_BYTES) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        blocks.forEach(block -> text.append(block.toString(StandardCharsets.ISO_8859_1)));
        return text.toString();
    }

    /** Returns the number of bytes that have been allocated. */
    int capacity() {
        return capacity;
    }

    /**
     * Returns the length to declare for a body that has been buffered in full, or -1 to send it in
     * chunks. HTTP/1.1 can carry trailers only after chunks, so a body with trailers stays chunked
     * unless the origin requires a length.
     */
    long declaredLength(Fields trailers) {
        return maySupplyLength && (trailers.count() == 0 || requiredBytes > 0)
                ? length
                : exchange.requestBodyLength();
    }

    /** Hands the buffered bytes to an origin call. Nothing may be added afterward. */
    void drainTo(OriginCall origin) {
        blocks.forEach(origin::sendBody);
        blocks.clear();
    }
}
