package io.neurocache.edge.model.config;

import io.neurocache.edge.http.address.OriginAddress;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of a mapping in a configuration, whose format the edge does not know.
 *
 * <p>A parser throws IllegalArgumentException for an invalid value. That becomes an error at its
 * position, and the value counts as missing. Confined to the thread that reads the configuration.
 */
public interface Mapping {
    /** Returns the keys in file order. */
    List<String> names();

    /** Parses the text of a single value, with or without quotes; null if it is missing. */
    <T> @Nullable T string(String key, Function<String, T> parser);

    default <T> T string(String key, Function<String, T> parser, T defaultValue) {
        return Objects.requireNonNullElse(string(key, parser), defaultValue);
    }

    /** Parses a single value, or a list of them. */
    <T> List<T> strings(String key, Function<String, T> parser);

    /** The same with a maximum number of values. The result is immutable. */
    default <T> List<T> list(String key, int max, Function<String, T> parser) {
        return List.copyOf(atMost(key, max, strings(key, parser)));
    }

    boolean isMapping(String key);

    /** Reads a mapping with known keys, or any if none is known; null if there is none. */
    @Nullable Mapping mapping(String key, Collection<String> known);

    /** Reads a nested mapping that may have any keys, and needs at least one. */
    default @Nullable Mapping entries(String key) {
        Mapping nested = mapping(key, List.of());
        if (nested != null && nested.names().isEmpty()) {
            addAtValue(key, key + " must not be empty");
        }
        return nested;
    }

    ErrorPage errorPage(String name);

    /** Reads {@code origin-tls} for some origins, and its files; null if it is missing. */
    @Nullable TlsSettings originTls(List<OriginAddress> origins);

    void addAtKey(String key, String message);

    void addAtValue(String key, String message);

    /** Returns a list of values, or an empty one and an error if it is too long. */
    default <T> List<T> atMost(String key, int max, List<T> values) {
        if (values.size() > max) {
            addAtValue(key, key + " must contain at most " + max + " entries");
            return List.of();
        }
        return values;
    }
}
