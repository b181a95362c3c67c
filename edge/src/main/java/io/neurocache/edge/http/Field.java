package io.neurocache.edge.http;

import org.jspecify.annotations.Nullable;

/**
 * A field line. Its name is recognized and its value is checked when it is created, so that later
 * checks only read bits. Immutable; messages share their lines.
 */
public final class Field {
    private final String name;
    private final String value;
    private final short kinds;
    private final boolean hasValidValue;

    /** See {@link #slot(String)}. */
    final byte slot;

    public Field(String name, String value) {
        this.name = name;
        this.value = value;
        this.kinds = (short) FieldKind.of(name);
        this.hasValidValue = Tokens.isFieldValue(value);
        this.slot = (byte) slot(name);
    }

    /** Returns a hash from 0 to 63 that ignores case. For a literal, the compiler computes it. */
    static int slot(String name) {
        int last = name.length() - 1;
        return last < 0
                ? 0
                : (7 * last + 3 * (name.charAt(0) | 32) + (name.charAt(last) | 32)) & 63;
    }

    /** Returns the name as its sender spelled it. */
    public String name() {
        return name;
    }

    public String value() {
        return value;
    }

    /** See {@link Tokens#oneLine}. */
    public String oneLineValue() {
        return hasValidValue ? value : Tokens.oneLine(value);
    }

    public boolean is(FieldKind kind) {
        return (kinds & kind.bit) != 0;
    }

    /** Returns whether it has a name, in any case. */
    public boolean isNamed(String other) {
        return slot == slot(other) && name.equalsIgnoreCase(other);
    }

    /** See {@link Tokens#isFieldValue}. */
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
