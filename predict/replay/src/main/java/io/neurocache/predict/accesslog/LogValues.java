package io.neurocache.predict.accesslog;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values of one line, by the names of {@link LogField}. Confined to one thread. */
final class LogValues {
    /** The slot of a name that no field has. */
    static final int UNKNOWN = -1;

    private static final Map<String, Integer> SLOTS = new HashMap<>();

    /** The slots of each field, from the first to the one after the last. */
    private static final Map<LogField, Range> RANGES = new EnumMap<>(LogField.class);

    static {
        for (LogField field : LogField.values()) {
            int first = SLOTS.size();
            for (String name : field.names()) {
                SLOTS.put(name, SLOTS.size());
            }
            RANGES.put(field, new Range(first, SLOTS.size()));
        }
    }

    private record Range(int from, int to) {
        static Range of(LogField field) {
            return Objects.requireNonNull(RANGES.get(field));
        }
    }

    private final @Nullable String[] values = new String[SLOTS.size()];

    /** Returns the slot for values with a name, or {@link #UNKNOWN}. */
    static int slot(String name) {
        return SLOTS.getOrDefault(name, UNKNOWN);
    }

    /** Returns whether a slot belongs to a field. */
    static boolean isOf(LogField field, int slot) {
        Range range = Range.of(field);
        return slot >= range.from() && slot < range.to();
    }

    void clear() {
        Arrays.fill(values, null);
    }

    void set(int slot, String value) {
        if (slot != UNKNOWN) {
            values[slot] = value;
        }
    }

    /** Returns the first value of a field; empty if it is absent. Servers write "-" for that. */
    String get(LogField field) {
        Range range = Range.of(field);
        for (int slot = range.from(); slot < range.to(); slot++) {
            String value = values[slot];
            if (value != null && !value.isEmpty() && !value.equals("-")) {
                return value;
            }
        }
        return "";
    }
}
