package io.neurocache.edge.model.config;

import io.neurocache.edge.http.address.AddressFile;
import io.neurocache.edge.http.address.OriginAddress;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A mapping of keys to values in a configuration file. This interface lets the node read its
 * settings without depending on the file format.
 *
 * <p>If a parser function throws {@link IllegalArgumentException}, an error is recorded at the
 * value's position in the file and the value is treated as missing. Instances may be used only by
 * the thread that reads the configuration.
 */
public interface Mapping {
    /** Returns the keys in file order. */
    List<String> names();

    /**
     * Parses a scalar value, which may be quoted. Returns null if the value is missing or invalid.
     */
    <T> @Nullable T string(String key, Function<String, T> parser);

    /**
     * Parses a scalar value, or returns {@code defaultValue} if the value is missing or invalid.
     */
    default <T> T string(String key, Function<String, T> parser, T defaultValue) {
        return Objects.requireNonNullElse(string(key, parser), defaultValue);
    }

    /** Parses a list of values. A single value is treated as a list with one element. */
    <T> List<T> strings(String key, Function<String, T> parser);

    /**
     * Works like {@link #strings}, but records an error if there are more than {@code max} values.
     * The returned list is immutable.
     */
    default <T> List<T> list(String key, int max, Function<String, T> parser) {
        return List.copyOf(atMost(key, max, strings(key, parser)));
    }

    /**
     * Works like {@link #list(String, int, Function)} for names or patterns, and also records their
     * flaws. A value with a flaw is still returned.
     */
    <T> List<T> list(String key, int max, Function<String, T> parser, Flaw.Finder flaws);

    /** Records the flaw of a key that is itself a name, if it has one. */
    void checkKey(String key, Flaw.Finder flaws);

    /** Returns whether the value of the given key is a nested mapping. */
    boolean isMapping(String key);

    /**
     * Returns the nested mapping under a key, or null if there is no such mapping.
     *
     * @param known the keys that the nested mapping may contain, or an empty collection to allow
     *     any key
     */
    @Nullable Mapping mapping(String key, Collection<String> known);

    /**
     * Returns the mappings in the list under a key, each of which may contain only the known keys.
     */
    List<Mapping> mappings(String key, List<String> known);

    /** Returns a nested mapping with arbitrary keys, and records an error if it is empty. */
    default @Nullable Mapping entries(String key) {
        Mapping nested = mapping(key, List.of());
        if (nested != null && nested.names().isEmpty()) {
            addAtValue(key, "\"" + key + "\" must not be empty");
        }
        return nested;
    }

    /**
     * Loads a custom error page from the file with the given name, or returns empty if the built-in
     * page has to take its place.
     *
     * @throws IllegalArgumentException if the name is not that of a permitted HTML file
     */
    Optional<ErrorPage> errorPage(String name);

    /**
     * Loads the addresses in the file that an entry of the given key names. If the file cannot be
     * used, the result is empty, and the site refuses all requests.
     *
     * @throws IllegalArgumentException if the name is not that of a permitted file
     */
    AddressFile addressFile(String key, String name);

    /** Reads a list of origins, in which {@code s3://bucket} stands for that bucket's URL. */
    List<OriginAddress> origins(String key);

    /**
     * Reads the {@code origin-tls} setting for the given origins and loads the files that it refers
     * to. Returns null if the setting is missing.
     */
    @Nullable TlsSettings originTls(List<OriginAddress> origins);

    /** Records a configuration error at the position of the given key. */
    void addAtKey(String key, String message);

    /** Records a configuration error at the position of the given key's value. */
    void addAtValue(String key, String message);

    /**
     * Returns the list unchanged if it has at most {@code max} elements. Otherwise, records an
     * error and returns an empty list.
     */
    default <T> List<T> atMost(String key, int max, List<T> values) {
        if (values.size() > max) {
            addAtValue(key, "\"" + key + "\" must contain at most " + max + " entries");
            return List.of();
        }
        return values;
    }
}
