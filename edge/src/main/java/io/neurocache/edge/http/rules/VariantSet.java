package io.neurocache.edge.http.rules;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import io.neurocache.edge.http.Fields;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable index of the responses that are stored under one cache key. The responses differ in
 * their route or in the request headers listed in Vary (RFC 9111 §4.1).
 *
 * <p>When the set would exceed {@link #MAX_VARIANTS}, an old variant is dropped and reported to the
 * caller. This prevents a client from filling the cache with variants of one resource by inventing
 * header values.
 *
 * <p>The encoding is big-endian and starts with a version (1 byte) and the number of variants (2
 * bytes). Each variant consists of its route identity, ID and storage time (8 bytes each), whether
 * it allows any origin (1 byte), the number of headers (1 byte), and the header names and values.
 * Strings are written as a 2-byte length followed by ISO-8859-1 text. The encoding ends with a
 * CRC-32C of all preceding bytes.
 *
 * @param variants the variants, ordered from newest to oldest
 */
public record VariantSet(List<Variant> variants) {

    public static final int MAX_VARIANTS = 32;

    public static final VariantSet EMPTY = new VariantSet(List.of());

    /** A wildcard route identity that makes a lookup match variants from any route. */
    public static final long ANY_ROUTE = -1;

    private static final byte VERSION = 3;
    private static final int CRC_BYTES = Integer.BYTES;
    private static final int HEADER_BYTES = 3;
    private static final int MAX_TEXT_BYTES = 0xffff;

    public VariantSet {
        variants = List.copyOf(variants);
    }

    /**
     * An entry that points to one stored response.
     *
     * @param route the identity of the route that fetched the response
     * @param variantId the ID of the stored response
     * @param storedAtMillis when the response was stored, in milliseconds
     */
    public record Variant(VaryKey key, long route, long variantId, long storedAtMillis) {
        /**
         * Returns whether this variant belongs to the given route. The result is always true for
         * {@link #ANY_ROUTE}.
         */
        public boolean isOf(long identity) {
            return identity == route || identity == ANY_ROUTE;
        }
    }

    /**
     * The result of adding a variant.
     *
     * @param dropped the variants that were removed, either because they were replaced or because
     *     the set was full
     */
    public record Addition(VariantSet set, List<Variant> dropped) {
        public Addition {
            dropped = List.copyOf(dropped);
        }
    }

    /**
     * Returns the newest variant that belongs to the route and matches the request headers, or null
     * if no variant matches.
     */
    public @Nullable Variant match(long route, Fields request) {
        List<String> names = List.of();
        List<String> presented = List.of();
        for (Variant variant : variants) {
            VaryKey key = variant.key();
            if (!key.names().equals(names)) {
                names = key.names();
                presented = VaryKey.valuesOf(names, request);
            }
            if (variant.isOf(route)
                    && key.values().equals(presented)
                    && key.missingNames(request).isEmpty()) {
                return variant;
            }
        }
        return null;
    }

    /**
     * Adds a variant to a copy of this set. The new variant replaces any variant that has the same
     * ID, or the same route and Vary key.
     */
    public Addition with(Variant added) {
        List<Variant> kept = new ArrayList<>(variants.size() + 1);
        List<Variant> dropped = new ArrayList<>(1);
        kept.add(added);
        for (Variant variant : variants) {
            boolean replaced =
                    (variant.isOf(added.route()) && variant.key().hasValuesOf(added.key()))
                            || variant.variantId() == added.variantId();
            (replaced ? dropped : kept).add(variant);
        }
        kept.sort((one, other) -> Long.compare(other.storedAtMillis(), one.storedAtMillis()));
        if (kept.size() > MAX_VARIANTS) {
            Variant surplus = new VariantSet(kept).firstToDrop(added);
            kept.remove(surplus);
            dropped.add(surplus);
        }
        return new Addition(new VariantSet(kept), dropped);
    }

    /**
     * Returns the variant that should make room for the one that was added. This is the oldest that
     * needs a cookie or a keyed header, or else the oldest, so that invented values cannot displace
     * the copy for new visitors.
     */
    public Variant firstToDrop(Variant added) {
        List<Variant> others =
                variants.reversed().stream().filter(each -> !each.equals(added)).toList();
        return others.stream()
                .filter(each -> each.key().needsCookie() || each.key().needsKeyedField())
                .findFirst()
                .orElse(others.getFirst());
    }

    /** Returns a copy of this set without the variant that has the given ID. */
    public VariantSet without(long variantId) {
        return new VariantSet(
                variants.stream().filter(variant -> variant.variantId() != variantId).toList());
    }

    public byte[] encode() {
        int size = HEADER_BYTES + CRC_BYTES;
        for (Variant variant : variants) {
            size += 3 * Long.BYTES + 2;
            for (int i = 0; i < variant.key().names().size(); i++) {
                size += 2 * Short.BYTES;
                size += variant.key().names().get(i).length();
                size += variant.key().values().get(i).length();
            }
        }
        ByteBuffer buffer = ByteBuffer.allocate(size);
        buffer.put(VERSION).putShort((short) variants.size());
        for (Variant variant : variants) {
            encode(variant, buffer);
        }
        buffer.putInt(Crc32c.of(buffer.slice(0, buffer.position())));
        return buffer.array();
    }

    private static void encode(Variant variant, ByteBuffer buffer) {
        buffer.putLong(variant.route())
                .putLong(variant.variantId())
                .putLong(variant.storedAtMillis());
        VaryKey key = variant.key();
        buffer.put((byte) (key.allowsAnyOrigin() ? 1 : 0)).put((byte) key.names().size());
        for (int i = 0; i < key.names().size(); i++) {
            encode(key.names().get(i), buffer);
            encode(key.values().get(i), buffer);
        }
    }

    private static void encode(String text, ByteBuffer buffer) {
        Check.argument(
                text.length() <= MAX_TEXT_BYTES, "the name or value of a variant is too long");
        buffer.putShort((short) text.length());
        buffer.put(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Decodes a set that was written by {@link #encode()}, or returns null if the data is corrupt
     * or has an unknown version.
     */
    public static @Nullable VariantSet decode(byte[] bytes) {
        int end = bytes.length - CRC_BYTES;
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        if (end < HEADER_BYTES
                || buffer.getInt(end) != Crc32c.of(ByteBuffer.wrap(bytes, 0, end))
                || buffer.get() != VERSION) {
            return null;
        }
        int count = Short.toUnsignedInt(buffer.limit(end).getShort());
        List<Variant> variants = new ArrayList<>();
        try {
            while (variants.size() < Math.min(count, MAX_VARIANTS)) {
                variants.add(decodeVariant(buffer));
            }
        } catch (BufferUnderflowException truncated) {
            return null;
        }
        return count > MAX_VARIANTS || buffer.hasRemaining() ? null : new VariantSet(variants);
    }

    private static Variant decodeVariant(ByteBuffer buffer) {
        long route = buffer.getLong();
        long variantId = buffer.getLong();
        long storedAtMillis = buffer.getLong();
        boolean allowsAnyOrigin = buffer.get() != 0;
        int count = Byte.toUnsignedInt(buffer.get());
        List<String> names = new ArrayList<>(count);
        List<String> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            names.add(decodeText(buffer));
            values.add(decodeText(buffer));
        }
        return new Variant(
                new VaryKey(names, values, allowsAnyOrigin), route, variantId, storedAtMillis);
    }

    private static String decodeText(ByteBuffer buffer) {
        int length = Short.toUnsignedInt(buffer.getShort());
        if (length > buffer.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] text = new byte[length];
        buffer.get(text);
        return new String(text, StandardCharsets.ISO_8859_1);
    }
}
