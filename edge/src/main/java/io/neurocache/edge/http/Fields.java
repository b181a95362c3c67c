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
 * HTTP field lines in the order received, with names as spelled by the sender. Immutable.
 *
 * <p>Names are compared in any case. Most of those that the edge looks for are absent, which one
 * bit shows. The others are found by a linear search, as a head has about twenty lines.
 */
public final class Fields {
    public static final Fields EMPTY = new Fields(new Field[0], 0, 0);

    /** The size of a line beyond its name and value: colon, space and CR LF. */
    private static final int LINE_OVERHEAD_BYTES = 4;

    /** The elements from {@link #count} on belong to the builder. */
    private final Field[] lines;

    private final int count;

    /** A bit for the {@link Field#slot} of each line. */
    private final long slots;

    private Fields(Field[] lines, int count, long slots) {
        this.lines = lines;
        this.count = count;
        this.slots = slots;
    }

    /** Creates fields from names and values, alternating. */
    public static Fields of(String... namesAndValues) {
        Check.argument(namesAndValues.length % 2 == 0, "each name needs a value");
        Builder all = builder(namesAndValues.length / 2);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            all.add(namesAndValues[i], namesAndValues[i + 1]);
        }
        return all.build();
    }

    /** Copies the lines of another library's type. */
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

    /** Creates an empty builder with space for a number of lines; it grows as needed. */
    public static Builder builder(int lines) {
        return new Builder(lines);
    }

    public Builder toBuilder() {
        return builder(count + 4).addAll(this);
    }

    public int count() {
        return count;
    }

    /** Returns the line at an index below {@link #count()}. */
    public Field line(int index) {
        return lines[Objects.checkIndex(index, count)];
    }

    public String name(int index) {
        return line(index).name();
    }

    public String value(int index) {
        return line(index).value();
    }

    public boolean contains(String name) {
        return find(name, 0) < count;
    }

    /** Returns the value of the first line with this name, or null. */
    public @Nullable String first(String name) {
        int at = find(name, 0);
        return at < count ? lines[at].value() : null;
    }

    /** Returns the values of all lines with this name, in order. */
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

    /** Returns all values with this name, joined by comma and space (RFC 9110 §5.3), or null. */
    public @Nullable String combined(String name) {
        return count(name) > 1 ? String.join(", ", all(name)) : first(name);
    }

    public int count(String name) {
        int found = 0;
        for (int at = find(name, 0); at < count; at = find(name, at + 1)) {
            found++;
        }
        return found;
    }

    /** Returns the name of the first line that meets a condition, or null. */
    public @Nullable String findName(Predicate<Field> condition) {
        for (int i = 0; i < count; i++) {
            if (condition.test(lines[i])) {
                return lines[i].name();
            }
        }
        return null;
    }

    /** Returns the lines that do not meet a condition; the same instance if none does. */
    public Fields without(Predicate<Field> condition) {
        return findName(condition) == null
                ? this
                : builder(count).addUnless(this, condition).build();
    }

    public void forEach(BiConsumer<String, String> visitor) {
        for (int i = 0; i < count; i++) {
            visitor.accept(lines[i].name(), lines[i].value());
        }
    }

    /** Returns the lines with a function of name and value as their value; null removes one. */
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

    /** Returns the size of the lines in an HTTP/1.1 head, in bytes. */
    public long sizeBytes() {
        long size = (long) count * LINE_OVERHEAD_BYTES;
        for (int i = 0; i < count; i++) {
            size += lines[i].name().length() + lines[i].value().length();
        }
        return size;
    }

    /**
     * Returns the index of the first line with this name at or after {@code from}, or the count.
     */
    int find(String name, int from) {
        int at = mayHave(slots, name) ? from : count;
        while (at < count && !lines[at].isNamed(name)) {
            at++;
        }
        return at;
    }

    private static boolean mayHave(long slots, String name) {
        return (slots & 1L << Field.slot(name)) != 0;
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

    /** Builds {@link Fields}. Confined to one thread. */
    public static final class Builder {
        /** Results share it, so an element below the count never changes. */
        private Field[] lines;

        private int count;
        private long slots;

        private Builder(int capacity) {
            this.lines = new Field[capacity];
        }

        public Builder add(String name, String value) {
            return add(new Field(name, value));
        }

        public Builder add(Field line) {
            if (count == lines.length) {
                lines = Arrays.copyOf(lines, Math.max(8, 2 * count));
            }
            lines[count++] = line;
            slots |= 1L << line.slot;
            return this;
        }

        public Builder addAll(Fields more) {
            for (int i = 0; i < more.count; i++) {
                add(more.lines[i]);
            }
            return this;
        }

        public Builder remove(String name) {
            return mayHave(slots, name) && build().contains(name)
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

        /** Replaces all lines with this name by one at the end. */
        public Builder set(String name, String value) {
            return remove(name).add(name, value);
        }

        /** Replaces the lines that have the names of other lines by those. */
        public Builder setAll(Fields others) {
            return removeIf(line -> others.contains(line.name())).addAll(others);
        }

        /** Returns the lines. The builder may be used further and does not affect the result. */
        public Fields build() {
            return count == 0 ? EMPTY : new Fields(lines, count, slots);
        }
    }
}
