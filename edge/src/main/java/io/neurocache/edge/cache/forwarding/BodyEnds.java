package io.neurocache.edge.cache.forwarding;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.model.config.EditPattern;
import java.nio.charset.StandardCharsets;

/**
 * Keeps the first and the last kilobyte of a request body, for the case that the body turns out to
 * be too long to read in full. Scripts put the field that names their action either before or after
 * their data.
 *
 * <p>Instances are confined to the exchange's event loop.
 */
final class BodyEnds {
    private static final int KEPT_BYTES = 1 << 10;

    private final StringBuilder first = new StringBuilder();
    private final StringBuilder last = new StringBuilder();

    /** Takes note of the next part of the body, without consuming or releasing the buffer. */
    void add(ByteBuf data) {
        int leading = Math.min(KEPT_BYTES - first.length(), data.readableBytes());
        first.append(data.toString(data.readerIndex(), leading, StandardCharsets.ISO_8859_1));
        int trailing = Math.min(KEPT_BYTES, data.readableBytes());
        last.append(
                data.toString(
                        data.writerIndex() - trailing, trailing, StandardCharsets.ISO_8859_1));
        last.delete(0, Math.max(0, last.length() - KEPT_BYTES));
    }

    /** Returns both ends, with a separator that keeps two fields from running together. */
    EditPattern.Body toBody() {
        return new EditPattern.Body(first + "&" + last, /* isWhole= */ false);
    }
}
