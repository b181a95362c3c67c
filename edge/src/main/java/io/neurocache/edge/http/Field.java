package io.neurocache.edge.http;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A single HTTP header line, which RFC 9110 calls a field line. The constructor classifies the name
 * and validates the value, so that later checks only have to test a flag. Instances are immutable
 * and can be shared between messages.
 */
public final class Field {
    private final String name;
    private final String value;
    private final short kinds;
    private final boolean hasValidValue;

    /** The hash of the header name, as computed by {@link #slot(String)}. */
    final byte slot;

    /** The parsed value if this line was created by {@link #parsed}, or else null. */
    final @Nullable Map<String, StructuredDictionary.Item> dictionary;

    /**
     * Creates a header line. An invalid name or value is accepted here, and can be detected with
     * {@link FieldKind#TOKEN} and {@link #hasValidValue}.
     */
    public Field(String name, String value) {
        this(name, value, FieldKind.of(name), null);
    }

    private Field(
            String name,
            String value,
            int kinds,
            @Nullable Map<String, StructuredDictionary.Item> dictionary) {
        this.name = name;
        this.value = value;
        this.kinds = (short) kinds;
        this.hasValidValue = Tokens.isFieldValue(value);
        this.slot = (byte) slot(name);
        this.dictionary = dictionary;
    }

    /**
     * Creates a line that carries its value as a parsed dictionary, so that {@link
     * StructuredDictionary#of} does not parse it again. The dictionary takes more memory than the
     * text, so keep such a line only if its sender is trusted.
     */
    public static Field parsed(String name, String value) {
        return new Field(name, value, FieldKind.of(name), StructuredDictionary.parse(value));
    }

    /**
     * Creates a line for a proxy header that a trusted sender supplied and that is part of the
     * cache key. Unlike a parsed line with the same name, it is not a {@link FieldKind#CLAIM}, so
     * it reaches the origin and selects a variant. The name is converted to lower case, so that
     * later normalization has no reason to replace the line.
     */
    static Field trusted(String name, String value) {
        String lower = Tokens.lower(name);
        return new Field(
                lower,
                value,
                (FieldKind.of(lower) & ~FieldKind.CLAIM.bit) | FieldKind.HARMLESS.bit,
                null);
    }

    /** Returns an equal line that is not {@link FieldKind#KEYED}. */
    Field unkeyed() {
        return new Field(name, value, kinds & ~FieldKind.KEYED.bit, dictionary);
    }

    /**
     * Returns a case-insensitive hash of a header name, from 0 to 63. It is simple enough for the
     * JIT compiler to precompute when the name is a constant.
     */
    static int slot(String name) {
        int last = name.length() - 1;
        return last < 0
                ? 0
                : (7 * last + 3 * (name.charAt(0) | 32) + (name.charAt(last) | 32)) & 63;
    }

    /** Returns the header name in its original case. */
    public String name() {
        return name;
    }

    public String value() {
        return value;
    }

    /**
     * Returns the value with any characters that could break the line replaced by spaces.
     *
     * @see Tokens#oneLine
     */
    public String oneLineValue() {
        return hasValidValue ? value : Tokens.oneLine(value);
    }

    /** Returns whether this header's name belongs to the given category. */
    public boolean is(FieldKind kind) {
        return (kinds & kind.bit) != 0;
    }

    /** Returns whether this header has the given name, ignoring case. */
    public boolean isNamed(String other) {
        return isNamed(other, slot(other));
    }

    boolean isNamed(String other, int otherSlot) {
        // Names usually have the expected case, and an exact comparison is much faster.
        return slot == otherSlot && (name.equals(other) || name.equalsIgnoreCase(other));
    }

    /**
     * Returns whether the value contains only characters that are allowed in a header.
     *
     * @see Tokens#isFieldValue
     */
    public boolean hasValidValue() {
        return hasValidValue;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Field that && name.equals(that.name) && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + value.hashCode();
    }

    @Override
    public String toString() {
        return name + ": " + value;
    }
}
