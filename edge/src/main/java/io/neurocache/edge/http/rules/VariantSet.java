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
 * The responses stored under one cache key, distinguished by their route and by Vary (RFC 9111
 * §4.1). Immutable.
 *
 * <p>Above {@link #MAX_VARIANTS} the oldest one is dropped and reported, so that a client that
 * invents field values cannot fill the cache with variants of one resource.
 *
 * <p>Encoded form, big-endian: version (1 byte), number of variants (2), then for each the identity
 * of its route (8), its id (8), the time it was stored (8), the number of names (1), and for each
 * name and value a length (2) and ISO-8859-1 bytes. A CRC-32C (4) of all previous bytes comes last.
 *
 * @param variants most recent first
 */
public record VariantSet(List<Variant> variants) {

    public static final int MAX_VARIANTS = 32;

    public static final VariantSet EMPTY = new VariantSet(List.of());

    /** Matches the identity of any route in a lookup. */
    public static final long ANY_ROUTE = -1;

    private static final byte VERSION = 2;
    private static final int CRC_BYTES = Integer.BYTES;
    private static final int HEADER_BYTES = 3;
    private static final int MAX_TEXT_BYTES = 0xffff;

    public VariantSet {
        variants = List.copyOf(variants);
    }

    /**
     * One variant.
     *
     * @param route the identity of the route that fetched it
     * @param variantId identifies the stored response
     * @param storedAtMillis when it was stored, in milliseconds since the epoch
     */
    public record Variant(VaryKey key, long route, long variantId, long storedAtMillis) {
        /** Returns whether it belongs to the route with an identity, or {@link #ANY_ROUTE}. */
        public boolean isOf(long identity) {
            return identity == route || identity == ANY_ROUTE;
        }
    }

    /**
     * The result of adding a variant.
     *
     * @param dropped the variants that were removed: replaced ones, or the oldest
     */
    public record Addition(VariantSet set, List<Variant> dropped) {
        public Addition {
            dropped = List.copyOf(dropped);
        }
    }

    /** Returns the most recent variant of a route that matches a request, or null. */
    public @Nullable Variant match(long route, Fields request) {
        List<String> names = List.of();
        List<String> presented = List.of();
        for (Variant variant : variants) {
            VaryKey key = variant.key();
            if (!key.names().equals(names)) {
                names = key.names();
                presented = VaryKey.valuesOf(names, request);
            }
            if (variant.isOf(route) && key.values().equals(presented)) {
                return variant;
            }
        }
        return null;
    }

    /**
     * Returns the set with an added variant, which replaces any with the same id, or route and key.
     */
    public Addition with(Variant added) {
        List<Variant> kept = new ArrayList<>(variants.size() + 1);
        List<Variant> dropped = new ArrayList<>(1);
        kept.add(added);
        for (Variant variant : variants) {
            boolean replaced =
                    (variant.isOf(added.route()) && variant.key().equals(added.key()))
                            || variant.variantId() == added.variantId();
            (replaced || kept.size() == MAX_VARIANTS ? dropped : kept).add(variant);
        }
        kept.sort((one, other) -> Long.compare(other.storedAtMillis(), one.storedAtMillis()));
        return new Addition(new VariantSet(kept), dropped);
    }

    public VariantSet without(long variantId) {
        return new VariantSet(
                variants.stream().filter(variant -> variant.variantId() != variantId).toList());
    }

    public byte[] encode() {
        int size = HEADER_BYTES + CRC_BYTES;
        for (Variant variant : variants) {
            size += 3 * Long.BYTES + 1;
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
        buffer.put((byte) key.names().size());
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

    /** Decodes a set. Returns null if the bytes are not valid. */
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
        int count = Byte.toUnsignedInt(buffer.get());
        List<String> names = new ArrayList<>(count);
        List<String> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            names.add(decodeText(buffer));
            values.add(decodeText(buffer));
        }
        return new Variant(new VaryKey(names, values), route, variantId, storedAtMillis);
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
