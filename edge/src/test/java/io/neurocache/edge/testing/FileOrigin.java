package io.neurocache.edge.testing;

import io.neurocache.base.Hashes;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A static file server with one file of any length. Each byte depends on its offset and version.
 */
public final class FileOrigin implements Conversation.Answer {
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d*)");
    private static final int PIECE_BYTES = 16 << 10;

    public final AtomicLong sentBytes = new AtomicLong();
    public volatile long length;
    public volatile int version = 1;

    /** Returns the entity tag of the next response. */
    public volatile IntSupplier tag = () -> version;

    /** The field lines of each response; {@code %d} is the tag. */
    public volatile String fields =
            "Cache-Control: max-age=60\r\n"
                    + "ETag: \"%d\"\r\n"
                    + "Accept-Ranges: bytes\r\n"
                    + "Cache-Tag: films\r\n";

    public volatile boolean hasRanges = true;

    /** Whether the file consists of {@link #text}, which compresses well. */
    public volatile boolean isText;

    /** Runs before each response. */
    public volatile Conversation.Answer before = (_, _) -> {};

    /** Runs between the head and the body of each response. */
    public volatile Conversation.Answer beforeBody = (_, _) -> {};

    public FileOrigin(long length) {
        this.length = length;
    }

    /** Returns a byte range from the given version of the file. */
    public static byte[] bytes(int version, long first, int count) {
        byte[] bytes = new byte[count];
        // One hash yields eight bytes, because some tests transfer hundreds of megabytes.
        int i = 0;
        while (i < count) {
            long offset = first + i;
            long hash = Hashes.mix(offset >>> 3);
            for (int shift = (int) (offset & 7) * 8; shift < 64 && i < count; shift += 8) {
                bytes[i++] = (byte) ((hash >>> shift) + version);
            }
        }
        return bytes;
    }

    /** Works like {@link #bytes}, but uses only sixteen different letters. */
    public static byte[] text(int version, long first, int count) {
        byte[] text = bytes(version, first, count);
        for (int i = 0; i < count; i++) {
            text[i] = (byte) ('a' + (text[i] & 15));
        }
        return text;
    }

    @Override
    public void to(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        before.to(request, with);
        int sent = version;
        int current = tag.getAsInt();
        String lines = fields.formatted(current);
        if (("\"" + current + "\"").equals(request.field("If-None-Match"))) {
            with.send("HTTP/1.1 304 Not Modified\r\n" + lines + "\r\n");
            return;
        }
        Matcher range = RANGE.matcher(String.valueOf(request.field("Range")));
        boolean isPart = hasRanges && range.matches();
        long first = isPart ? Long.parseLong(range.group(1)) : 0;
        long end =
                isPart && !range.group(2).isEmpty()
                        ? Math.min(length, Long.parseLong(range.group(2)) + 1)
                        : length;
        if (first >= end) {
            with.send("HTTP/1.1 416 Range Not Satisfiable\r\nContent-Length: 0\r\n\r\n");
            return;
        }
        with.send(
                (isPart
                                ? "HTTP/1.1 206 Partial Content\r\nContent-Range: bytes %d-%d/%d\r\n"
                                        .formatted(first, end - 1, length)
                                : "HTTP/1.1 200 OK\r\n")
                        + lines
                        + "Content-Length: %d\r\n\r\n".formatted(end - first));
        beforeBody.to(request, with);
        for (long at = first; at < end && !request.method().equals("HEAD"); at += PIECE_BYTES) {
            int count = (int) Math.min(PIECE_BYTES, end - at);
            sentBytes.addAndGet(count);
            with.send(isText ? text(sent, at, count) : bytes(sent, at, count));
        }
    }
}
