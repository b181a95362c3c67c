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
import org.jspecify.annotations.Nullable;

/**
 * HTTP field lines in the order received, with names as spelled by the sender. Immutable.
 *
 * <p>Names are found by a linear, case-insensitive search. A head has about twenty lines, for which
 * building a hash table would cost more than it saves.
 */
public final class Fields {

    public static final Fields EMPTY = new Fields(new String[0], 0);

    /** The size of a line beyond its name and value: colon, space and CR LF. */
    private static final int LINE_OVERHEAD_BYTES = 4;

    /** Names and values, alternating; slots from {@code 2 * count} on are unused. */
    private final String[] lines;

    private final int count;

    private Fields(String[] lines, int count) {
        this.lines = lines;
        this.count = count;
    }

    /** Creates fields from names and values, alternating. */
    public static Fields of(String... namesAndValues) {
        Check.argument(namesAndValues.length % 2 == 0, "each name needs a value");
        return new Fields(namesAndValues.clone(), namesAndValues.length / 2);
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
        return new Builder(new String[2 * lines], 0);
    }

    /** Returns a builder that starts with these lines. */
    public Builder toBuilder() {
        int room = Math.max(2 * count + 8, 16);
        return new Builder(Arrays.copyOf(lines, room), count);
    }

    public int count() {
        return count;
    }

    /** Returns the name of the line at an index below {@link #count()}, as received. */
    public String name(int index) {
        return lines[2 * Objects.checkIndex(index, count)];
    }

    /** Returns the value of the line at an index below {@link #count()}. */
    public String value(int index) {
        return lines[2 * Objects.checkIndex(index, count) + 1];
    }

    /** Returns whether at least one line has this name. */
    public boolean contains(String name) {
        return find(name, 0) < count;
    }

    /** Returns the value of the first line with this name, or null. */
    public @Nullable String first(String name) {
        int at = find(name, 0);
        return at < count ? lines[2 * at + 1] : null;
    }

    /** Returns the values of all lines with this name, in order. */
    public List<String> all(String name) {
        int at = find(name, 0);
        if (at == count) {
            return List.of();
        }
        List<String> values = new ArrayList<>(4);
        for (; at < count; at = find(name, at + 1)) {
            values.add(lines[2 * at + 1]);
        }
        return values;
    }

    /** Returns all values with this name, joined by comma and space (RFC 9110 §5.3), or null. */
    public @Nullable String combined(String name) {
        int at = find(name, 0);
        if (at == count) {
            return null;
        }
        int next = find(name, at + 1);
        if (next == count) {
            return lines[2 * at + 1];
        }
        StringBuilder all = new StringBuilder(lines[2 * at + 1]);
        for (; next < count; next = find(name, next + 1)) {
            all.append(", ").append(lines[2 * next + 1]);
        }
        return all.toString();
    }

    /** Returns the number of lines with this name. */
    public int count(String name) {
        int found = 0;
        for (int at = find(name, 0); at < count; at = find(name, at + 1)) {
            found++;
        }
        return found;
    }

    /** Calls the visitor with the name and value of each line, in order. */
    public void forEach(BiConsumer<String, String> visitor) {
        for (int i = 0; i < count; i++) {
            visitor.accept(lines[2 * i], lines[2 * i + 1]);
        }
    }

    /** Returns the lines with a function of name and value as their value; null removes one. */
    public Fields map(BiFunction<String, String, @Nullable String> change) {
        Builder lines = builder(count());
        forEach((name, value) -> {
            String changed = change.apply(name, value);
            if (changed != null) {
                lines.add(name, changed);
            }
        });
        return lines.build();
    }

    /** Returns the size of the lines in an HTTP/1.1 head, in bytes. */
    public long sizeBytes() {
        long size = (long) count * LINE_OVERHEAD_BYTES;
        for (int i = 0; i < 2 * count; i++) {
            size += lines[i].length();
        }
        return size;
    }

    /**
     * Returns the index of the first line with this name at or after {@code from}, or the count.
     */
    private int find(String name, int from) {
        int at = from;
        while (at < count && !lines[2 * at].equalsIgnoreCase(name)) {
            at++;
        }
        return at;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Fields that
                        && Arrays.equals(lines, 0, 2 * count, that.lines, 0, 2 * that.count));
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = 0; i < 2 * count; i++) {
            hash = 31 * hash + lines[i].hashCode();
        }
        return hash;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("Fields[");
        for (int i = 0; i < count; i++) {
            text.append(i == 0 ? "" : ", ").append(name(i)).append(": ").append(value(i));
        }
        return text.append(']').toString();
    }

    /** Builds {@link Fields}. Confined to one thread. */
    public static final class Builder {
        private String[] lines;
        private int count;

        private Builder(String[] lines, int count) {
            this.lines = lines;
            this.count = count;
        }

        public Builder add(String name, String value) {
            if (2 * count == lines.length) {
                lines = Arrays.copyOf(lines, Math.max(16, 2 * lines.length));
            }
            lines[2 * count] = name;
            lines[2 * count + 1] = value;
            count++;
            return this;
        }

        /** Appends all lines of another instance. */
        public Builder addAll(Fields more) {
            for (int i = 0; i < more.count; i++) {
                add(more.lines[2 * i], more.lines[2 * i + 1]);
            }
            return this;
        }

        /** Removes every line with this name. */
        public Builder remove(String name) {
            int kept = 0;
            for (int i = 0; i < count; i++) {
                if (!lines[2 * i].equalsIgnoreCase(name)) {
                    lines[2 * kept] = lines[2 * i];
                    lines[2 * kept + 1] = lines[2 * i + 1];
                    kept++;
                }
            }
            count = kept;
            return this;
        }

        /** Replaces all lines with this name by one at the end. */
        public Builder set(String name, String value) {
            return remove(name).add(name, value);
        }

        /** Replaces the lines that have the names of other lines by those. */
        public Builder setAll(Fields others) {
            others.forEach((name, _) -> remove(name));
            return addAll(others);
        }

        /** Removes all lines but keeps the allocated space. */
        public Builder clear() {
            Arrays.fill(lines, 0, 2 * count, null);
            count = 0;
            return this;
        }

        /** Returns the lines. The builder may be used further and does not affect the result. */
        public Fields build() {
            return count == 0 ? EMPTY : new Fields(Arrays.copyOf(lines, 2 * count), count);
        }
    }
}
