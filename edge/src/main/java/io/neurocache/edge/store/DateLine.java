package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.neurocache.base.Check;
import java.nio.charset.StandardCharsets;

/** Changes the Date header in encoded header lines, so that a hit does not have to decode them. */
final class DateLine {
    private static final ByteBuf START =
            Unpooled.wrappedBuffer("Date: ".getBytes(StandardCharsets.US_ASCII));

    private DateLine() {}

    /** Replaces the header's value, if there is one, with another of the same length. */
    static void overwrite(ByteBuf lines, String date) {
        int end = lines.writerIndex();
        for (int at = 0; at < end; ) {
            int lineFeed = lines.indexOf(at, end, (byte) '\n');
            Check.invariant(lineFeed > at, "a stored header line has no end");
            if (ByteBufUtil.equals(lines, at, START, 0, START.capacity())) {
                int valueAt = at + START.capacity();
                Check.argument(valueAt + date.length() == lineFeed - 1, "the date does not fit");
                lines.setCharSequence(valueAt, date, StandardCharsets.US_ASCII);
                return;
            }
            at = lineFeed + 1;
        }
    }
}
