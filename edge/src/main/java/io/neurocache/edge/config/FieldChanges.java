package io.neurocache.edge.config;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.Tokens;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Header fields that a route sets or removes.
 *
 * @param names the fields to remove, including those that are set
 * @param added the lines that replace them
 */
public record FieldChanges(List<String> names, Fields added) {
    public static final FieldChanges NONE = new FieldChanges(List.of(), Fields.EMPTY);

    /** Fields that frame the message or select the response. */
    private static final Set<String> FIXED =
            Set.of(
                    "content-length",
                    "content-range",
                    "expect",
                    "host",
                    "if-match",
                    "if-modified-since",
                    "if-none-match",
                    "if-range",
                    "if-unmodified-since",
                    "range",
                    "via",
                    Tokens.lower(PeerRequestInfo.NAME));

    public FieldChanges {
        names = List.copyOf(names);
    }

    /** Creates changes from the values by name; an empty one removes the field. */
    static FieldChanges of(Map<String, String> values) {
        Fields.Builder added = Fields.builder();
        values.forEach((name, value) -> {
            if (!value.isEmpty()) {
                added.add(name, value);
            }
        });
        return new FieldChanges(List.copyOf(values.keySet()), added.build());
    }

    static FieldChanges removing(List<String> names) {
        return new FieldChanges(names, Fields.EMPTY);
    }

    /**
     * Returns the value that a route gives to a field.
     *
     * @throws IllegalArgumentException when it may not do so
     */
    static String checked(String name, String value) {
        if (!Tokens.isToken(name)
                || HopByHop.isHopByHop(name)
                || FIXED.contains(Tokens.lower(name))) {
            throw new IllegalArgumentException("a route cannot change this field");
        }
        if (!Tokens.isFieldValue(value) || !value.equals(Tokens.trim(value))) {
            throw new IllegalArgumentException("must be one line of Latin-1 text");
        }
        return value;
    }

    /** Returns these changes, followed by others. */
    public FieldChanges and(FieldChanges next) {
        List<String> all = Stream.concat(names.stream(), next.names.stream()).distinct().toList();
        return new FieldChanges(all, next.apply(added));
    }

    /** Returns the lines whose fields are neither removed nor set; the same instance if all are. */
    public Fields without(Fields fields) {
        for (int index = 0; index < names.size(); index++) {
            if (fields.contains(names.get(index))) {
                Fields.Builder kept = fields.toBuilder();
                names.forEach(kept::remove);
                return kept.build();
            }
        }
        return fields;
    }

    /** Returns the lines after the changes. */
    public Fields apply(Fields fields) {
        Fields kept = without(fields);
        return added.count() == 0 ? kept : kept.toBuilder().addAll(added).build();
    }
}
