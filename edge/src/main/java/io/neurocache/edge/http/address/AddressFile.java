package io.neurocache.edge.http.address;

import io.neurocache.base.Check;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The IP addresses that a file lists, such as those of a country. Each line has an address, a CIDR
 * range, or the first and last address of a range with a hyphen between them. A comment starts with
 * {@code #} or {@code ;}.
 *
 * <p>The ranges are merged and sorted, so a lookup is a binary search. A range takes at most 32
 * bytes.
 */
public final class AddressFile implements Addresses {
    public static final int MAX_BYTES = 16 << 20;

    private static final Pattern COMMENT = Pattern.compile("[#;]");
    private static final String BYTE_ORDER_MARK = "\ufeff";

    /** The length of a range in {@link #ipv4} and {@link #ipv6}, which consists of two points. */
    private static final int RANGE_LONGS = 4;

    private final String file;
    private final long[] ipv4;
    private final long[] ipv6;

    /** An address as an unsigned number of 128 bits. */
    private record Point(long high, long low) implements Comparable<Point> {
        static Point of(byte[] address) {
            ByteBuffer bytes = ByteBuffer.wrap(address);
            return address.length == Integer.BYTES
                    ? new Point(0, Integer.toUnsignedLong(bytes.getInt()))
                    : new Point(bytes.getLong(), bytes.getLong());
        }

        int compareTo(long otherHigh, long otherLow) {
            return high == otherHigh
                    ? Long.compareUnsigned(low, otherLow)
                    : Long.compareUnsigned(high, otherHigh);
        }

        @Override
        public int compareTo(Point other) {
            return compareTo(other.high, other.low);
        }
    }

    /** The addresses from the first to the last, inclusive. */
    private record Span(boolean isIpv4, Point first, Point last) {
        static Span of(byte[] first, byte[] last) {
            var span = new Span(first.length == Integer.BYTES, Point.of(first), Point.of(last));
            Check.argument(
                    first.length == last.length && span.first.compareTo(span.last) <= 0,
                    "the range is not in ascending order");
            return span;
        }
    }

    private AddressFile(String file, List<Span> spans) {
        this.file = file;
        spans.sort(Comparator.comparing(Span::first));
        ipv4 = merged(spans.stream().filter(Span::isIpv4).toList());
        ipv6 = merged(spans.stream().filter(span -> !span.isIpv4).toList());
    }

    /** Returns a list without addresses, which stands for a file that could not be read. */
    public static AddressFile empty(String file) {
        return new AddressFile(file, new ArrayList<>());
    }

    /**
     * Parses the text of a file, which may be empty.
     *
     * @throws IOException if a line is invalid. The message does not quote that line, because the
     *     file may be a key.
     */
    public static AddressFile parse(String file, String text) throws IOException {
        List<Span> spans = new ArrayList<>();
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1; lines.hasNext(); number++) {
            String entry = COMMENT.split(lines.next(), 2)[0].replace(BYTE_ORDER_MARK, "").strip();
            try {
                if (!entry.isEmpty()) {
                    spans.add(span(entry));
                }
            } catch (IllegalArgumentException _) {
                throw new IOException(
                        entry.indexOf('\0') >= 0
                                ? file + " is not plain text; save it as UTF-8, not as UTF-16"
                                : "line %d of %s must be one IP address or range, such as 192.0.2.7, 10.0.0.0/8 or 10.0.0.1-10.0.0.9"
                                        .formatted(number, file));
            }
        }
        return new AddressFile(file, spans);
    }

    private static Span span(String entry) {
        int hyphen = entry.indexOf('-');
        AddressRange from =
                AddressRange.parse(hyphen < 0 ? entry : entry.substring(0, hyphen).strip());
        AddressRange to =
                hyphen < 0 ? from : AddressRange.parse(entry.substring(hyphen + 1).strip());
        return Span.of(withHostBits(from, 0), withHostBits(to, 0xff));
    }

    /** Returns a range's address with the bits after its prefix taken from {@code filler}. */
    private static byte[] withHostBits(AddressRange range, int filler) {
        byte[] address = range.first().getAddress();
        for (int index = 0; index < address.length; index++) {
            int hostBits = 0xff >>> Math.clamp(range.bits() - index * Byte.SIZE, 0, Byte.SIZE);
            address[index] = (byte) ((address[index] & ~hostBits) | (filler & hostBits));
        }
        return address;
    }

    private static long[] merged(List<Span> sorted) {
        List<Span> apart = new ArrayList<>();
        for (Span span : sorted) {
            if (apart.isEmpty() || span.first.compareTo(apart.getLast().last) > 0) {
                apart.add(span);
            } else if (span.last.compareTo(apart.getLast().last) > 0) {
                apart.add(new Span(span.isIpv4, apart.removeLast().first, span.last));
            }
        }
        long[] ranges = new long[apart.size() * RANGE_LONGS];
        int at = 0;
        for (Span span : apart) {
            ranges[at++] = span.first.high;
            ranges[at++] = span.first.low;
            ranges[at++] = span.last.high;
            ranges[at++] = span.last.low;
        }
        return ranges;
    }

    @Override
    public boolean contains(InetAddress address) {
        byte[] bytes = address.getAddress();
        long[] ranges = bytes.length == Integer.BYTES ? ipv4 : ipv6;
        Point point = Point.of(bytes);
        int from = 0;
        int to = ranges.length / RANGE_LONGS;
        while (from < to) {
            int middle = (from + to) >>> 1;
            int at = middle * RANGE_LONGS;
            if (point.compareTo(ranges[at], ranges[at + 1]) < 0) {
                to = middle;
            } else if (point.compareTo(ranges[at + 2], ranges[at + 3]) > 0) {
                from = middle + 1;
            } else {
                return true;
            }
        }
        return false;
    }

    /** Returns the path of the file. */
    @Override
    public String toString() {
        return file;
    }
}
