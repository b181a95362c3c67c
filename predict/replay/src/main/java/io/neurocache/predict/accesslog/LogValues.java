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
    private static final Map<LogField, int[]> SLOTS_OF = new EnumMap<>(LogField.class);

    static {
        for (LogField field : LogField.values()) {
            field.names.forEach(name -> SLOTS.put(name, SLOTS.size()));
            SLOTS_OF.put(field, field.names.stream().mapToInt(LogValues::slot).toArray());
        }
    }

    private final @Nullable String[] values = new String[SLOTS.size()];

    /** Returns the slot for values with a name, or {@link #UNKNOWN}. */
    static int slot(String name) {
        return SLOTS.getOrDefault(name, UNKNOWN);
    }

    /** Returns whether a slot belongs to a field. */
    static boolean isOf(LogField field, int slot) {
        return field.names.stream().anyMatch(name -> slot(name) == slot);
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
        for (int slot : Objects.requireNonNull(SLOTS_OF.get(field))) {
            String value = values[slot];
            if (value != null && !value.isEmpty() && !value.equals("-")) {
                return value;
            }
        }
        return "";
    }
}
