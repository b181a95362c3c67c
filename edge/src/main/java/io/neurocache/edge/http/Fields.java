package io.neurocache.edge.http;

import io.neurocache.base.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of HTTP headers, which preserves their order and the original case of their
 * names.
 *
 * <p>Lookups by name are case-insensitive. Most headers that the node looks for are absent, so a
 * 64-bit filter is checked first. The remaining lookups use a linear search, which is fast because
 * a typical message has only about twenty headers.
 */
public final class Fields {
    public static final Fields EMPTY = new Fields(new Field[0], 0, 0);

    /** The number of bytes that a header line needs for its colon, space and CRLF. */
    private static final int LINE_OVERHEAD_BYTES = 4;

    /**
     * The header lines. The array is shared with the builder, so only the first {@link #count}
     * elements belong to this instance.
     */
    private final Field[] lines;

    private final int count;

    /** A filter in which the bit at {@link Field#slot} is set for every header that is present. */
    private final long slots;

    private Fields(Field[] lines, int count, long slots) {
        this.lines = lines;
        this.count = count;
        this.slots = slots;
    }

    /**
     * Creates a header list from alternating names and values.
     *
     * @throws IllegalArgumentException if the number of arguments is odd
     */
    public static Fields of(String... namesAndValues) {
        Check.argument(namesAndValues.length % 2 == 0, "each name needs a value");
        Builder all = builder(namesAndValues.length / 2);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            all.add(namesAndValues[i], namesAndValues[i + 1]);
        }
        return all.build();
    }

    /**
     * Decodes lines of the form {@code Name: value CRLF} that the node itself has encoded. They are
     * not validated.
     */
    public static Fields ofLines(String lines) {
        Builder fields = builder();
        int end;
        for (int start = 0; start < lines.length(); start = end + 2) {
            int colon = lines.indexOf(':', start);
            end = lines.indexOf('\r', colon);
            fields.add(lines.substring(start, colon), lines.substring(colon + 2, end));
        }
        return fields.build();
    }

    /**
     * Copies headers from an iterator of name-value pairs, like those returned by Netty's header
     * classes.
     */
    public static Fields copyOf(Iterator<Map.Entry<CharSequence, CharSequence>> lines) {
        if (!lines.hasNext()) {
            return EMPTY;
        }
        Builder copy = builder();
        lines.forEachRemaining(
                line -> copy.add(line.getKey().toString(), line.getValue().toString()));
        return copy.build();
    }

    public static Builder builder() {
        return builder(16);
    }

    /** Creates an empty builder with the given initial capacity. The builder grows as needed. */
    public static Builder builder(int lines) {
        return new Builder(lines);
    }

    public Builder toBuilder() {
        return builder(count + 4).addAll(this);
    }

    public int count() {
        return count;
    }

    /**
     * Returns the header line at the given index.
     *
     * @throws IndexOutOfBoundsException if the index is negative or not less than {@link #count()}
     */
    public Field line(int index) {
        return lines[Objects.checkIndex(index, count)];
    }

    /** Returns the name of the header at the given zero-based index. */
    public String name(int index) {
        return line(index).name();
    }

    /** Returns the value of the header at the given zero-based index. */
    public String value(int index) {
        return line(index).value();
    }

    /** Returns whether a header with the given name is present, ignoring case. */
    public boolean contains(String name) {
        return find(name, 0) < count;
    }

    /** Returns whether there is a header with any of the given names, ignoring case. */
    public boolean containsAny(List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            if (contains(names.get(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the value of the first header with the given name, or null if the header is absent.
     */
    public @Nullable String first(String name) {
        int at = find(name, 0);
        return at < count ? lines[at].value() : null;
    }

    /** Returns the values of all headers with the given name, in order. */
    public List<String> all(String name) {
        int at = find(name, 0);
        if (at == count) {
            return List.of();
        }
        List<String> values = new ArrayList<>(4);
        for (; at < count; at = find(name, at + 1)) {
            values.add(lines[at].value());
        }
        return values;
    }

    /**
     * Returns all values of the given header as a comma-separated list (RFC 9110 §5.3), or null if
     * the header is absent.
     */
    public @Nullable String combined(String name) {
        int at = find(name, 0);
        if (at == count) {
            return null;
        }
        return find(name, at + 1) == count ? lines[at].value() : String.join(", ", all(name));
    }

    /** Returns the number of header lines with the given name. */
    public int count(String name) {
        int found = 0;
        for (int at = find(name, 0); at < count; at = find(name, at + 1)) {
            found++;
        }
        return found;
    }

    /**
     * Returns the name of the first header that satisfies the predicate, or null if no header does.
     */
    public @Nullable String findName(Predicate<Field> condition) {
        for (int i = 0; i < count; i++) {
            if (condition.test(lines[i])) {
                return lines[i].name();
            }
        }
        return null;
    }

    /**
     * Returns a copy without the headers that satisfy the predicate, or this instance if there is
     * nothing to remove.
     */
    public Fields without(Predicate<Field> condition) {
        return findName(condition) == null
                ? this
                : builder(count).addUnless(this, condition).build();
    }

    /** Passes the name and value of each header to the given action, in order. */
    public void forEach(BiConsumer<String, String> visitor) {
        for (int i = 0; i < count; i++) {
            visitor.accept(lines[i].name(), lines[i].value());
        }
    }

    /**
     * Returns a copy with transformed values. The function receives each header's name and value,
     * and returns the new value or null to remove the header.
     */
    public Fields map(BiFunction<String, String, @Nullable String> change) {
        Builder changed = builder(count);
        for (int i = 0; i < count; i++) {
            String value = change.apply(name(i), value(i));
            if (value != null) {
                changed.add(value.equals(value(i)) ? lines[i] : new Field(name(i), value));
            }
        }
        return changed.build();
    }

    /** Returns the size of these headers in bytes when they are encoded as HTTP/1.1. */
    public long sizeBytes() {
        long size = (long) count * LINE_OVERHEAD_BYTES;
        for (int i = 0; i < count; i++) {
            size += lines[i].name().length() + lines[i].value().length();
        }
        return size;
    }

    /**
     * Returns the index of the first header with the given name at or after {@code from}, or {@link
     * #count()} if there is no such header.
     */
    int find(String name, int from) {
        int slot = Field.slot(name);
        int at = mayHave(slots, slot) ? from : count;
        while (at < count && !lines[at].isNamed(name, slot)) {
            at++;
        }
        return at;
    }

    private static boolean mayHave(long slots, int slot) {
        return (slots & 1L << slot) != 0;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Fields that
                        && Arrays.equals(lines, 0, count, that.lines, 0, that.count));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(Arrays.copyOf(lines, count));
    }

    @Override
    public String toString() {
        return "Fields" + Arrays.toString(Arrays.copyOf(lines, count));
    }

    /** A builder for {@link Fields}. It is not thread-safe. */
    public static final class Builder {
        /**
         * The lines added so far. Built instances share this array, so existing elements must never
         * be overwritten.
         */
        private Field[] lines;

        private int count;
        private long slots;

        private Builder(int capacity) {
            this.lines = new Field[capacity];
        }

        /** Appends a header, keeping any existing headers with the same name. */
        public Builder add(String name, String value) {
            return add(new Field(name, value));
        }

        /** Appends a header line, keeping any existing lines with the same name. */
        public Builder add(Field line) {
            if (count == lines.length) {
                lines = Arrays.copyOf(lines, Math.max(8, 2 * count));
            }
            lines[count++] = line;
            slots |= 1L << line.slot;
            return this;
        }

        /** Appends all of the given headers, in order. */
        public Builder addAll(Fields more) {
            for (int i = 0; i < more.count; i++) {
                add(more.lines[i]);
            }
            return this;
        }

        /** Removes all headers with the given name, ignoring case. */
        public Builder remove(String name) {
            return mayHave(slots, Field.slot(name)) && build().contains(name)
                    ? removeIf(line -> line.isNamed(name))
                    : this;
        }

        private Builder removeIf(Predicate<Field> condition) {
            Fields before = build();
            lines = new Field[lines.length];
            count = 0;
            slots = 0;
            return addUnless(before, condition);
        }

        private Builder addUnless(Fields more, Predicate<Field> condition) {
            for (int i = 0; i < more.count; i++) {
                if (!condition.test(more.lines[i])) {
                    add(more.lines[i]);
                }
            }
            return this;
        }

        /**
         * Removes all headers with the given name, and then appends a header with the new value.
         */
        public Builder set(String name, String value) {
            return remove(name).add(name, value);
        }

        /** Appends the given headers, replacing any existing headers with the same names. */
        public Builder setAll(Fields others) {
            return removeIf(line -> others.contains(line.name())).addAll(others);
        }

        /**
         * Returns the headers added so far. Later changes to the builder do not affect the result.
         */
        public Fields build() {
            return count == 0 ? EMPTY : new Fields(lines, count, slots);
        }
    }
}
