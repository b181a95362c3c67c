package io.neurocache.neurod.config;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The log level and format.
 *
 * @param level the default level of NeuroCache's components
 * @param components levels of single components, by package below {@code io.neurocache}, such as
 *     {@code edge}
 * @param format plain text or one JSON object per line
 */
public record LogSettings(Level level, Map<String, Level> components, Format format) {
    /** The settings used when nothing is configured. */
    public static final LogSettings DEFAULTS = new LogSettings(Level.INFO, Map.of(), Format.PLAIN);

    private static final String COMPONENT = "[a-z][a-z0-9]*(\\.[a-z][a-z0-9]*)*";

    /** The log levels, from least to most verbose. */
    public enum Level {
        ERROR,
        WARN,
        INFO,
        DEBUG,
        TRACE
    }

    /** The format of a log line. */
    public enum Format {
        PLAIN,
        JSON
    }

    public LogSettings {
        components = Map.copyOf(components);
    }

    /** Parses a level, levels of components, or both: {@code info,edge=debug}. */
    static LogSettings parseLevels(String text) {
        Level level = DEFAULTS.level();
        Map<String, Level> components = new LinkedHashMap<>();
        for (String part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals < 0) {
                level = parse(Level.class, part);
            } else {
                String component = part.substring(0, equals);
                if (!component.matches(COMPONENT)) {
                    throw new IllegalArgumentException(
                            ConfigErrors.quoted(component)
                                    + " is not a component name, such as edge");
                }
                components.put(component, parse(Level.class, part.substring(equals + 1)));
            }
        }
        return new LogSettings(level, components, DEFAULTS.format());
    }

    static Format parseFormat(String text) {
        return parse(Format.class, text);
    }

    LogSettings with(Format other) {
        return new LogSettings(level, components, other);
    }

    static <E extends Enum<E>> E parse(Class<E> type, String text) {
        for (E value : type.getEnumConstants()) {
            if (value.name().equalsIgnoreCase(text)) {
                return value;
            }
        }
        String accepted =
                Arrays.stream(type.getEnumConstants())
                        .map(value -> value.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(", "));
        throw new IllegalArgumentException(
                ConfigErrors.quoted(text) + " is not valid; accepted: " + accepted);
    }
}
