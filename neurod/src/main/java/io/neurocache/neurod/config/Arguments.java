package io.neurocache.neurod.config;

import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Option values from the command line and the environment. The command line wins.
 *
 * <p>Immutable.
 */
public final class Arguments {
    private final Map<Option, List<String>> flags;
    private final Map<String, String> environment;

    /**
     * Creates the arguments.
     *
     * @param flags the values of each flag, in order
     * @param environment all environment variables
     */
    public Arguments(Map<Option, List<String>> flags, Map<String, String> environment) {
        this.flags = new EnumMap<>(Option.class);
        flags.forEach((option, values) -> this.flags.put(option, List.copyOf(values)));
        this.environment = Map.copyOf(environment);
    }

    /**
     * Parses a command line that only has options with one value each, such as {@code --id 1} or
     * {@code --id=1}. Anything else is left to picocli, which takes a tenth of the startup time.
     *
     * @return empty if the command line contains anything else, valid or not
     */
    public static Optional<Arguments> plain(List<String> line, Map<String, String> environment) {
        Map<Option, List<String>> flags = new EnumMap<>(Option.class);
        Iterator<String> arguments = line.iterator();
        while (arguments.hasNext()) {
            String[] parts = arguments.next().split("=", 2);
            Option option = Option.ofFlag(parts[0]);
            String value =
                    parts.length == 2 ? parts[1] : arguments.hasNext() ? arguments.next() : "";
            boolean isPlain = !value.isEmpty() && !value.startsWith("-") && !value.startsWith("@");
            if (option == null || option == Option.LIMIT || !isPlain) {
                return Optional.empty();
            }
            if (flags.put(option, List.of(value)) != null) {
                return Optional.empty();
            }
        }
        return Optional.of(new Arguments(flags, environment));
    }

    /**
     * An unparsed option value.
     *
     * @param source the flag or variable that set it
     */
    record RawValue(String value, String source) {}

    /**
     * Returns the value of an option, or null if it is not set. An empty variable counts as not
     * set.
     */
    @Nullable RawValue find(Option option) {
        List<String> values = flags.getOrDefault(option, List.of());
        if (!values.isEmpty()) {
            return new RawValue(values.getLast(), option.flag());
        }
        String value = environment.getOrDefault(option.variable(), "");
        return value.isEmpty() ? null : new RawValue(value, option.variable());
    }

    /** Returns all values of an option, first from the environment, then from the command line. */
    List<RawValue> findAll(Option option) {
        String variable = environment.getOrDefault(option.variable(), "");
        List<String> fromVariable =
                variable.isEmpty() ? List.of() : List.of(variable.split(",", -1));
        return Stream.concat(
                        fromVariable.stream().map(v -> new RawValue(v, option.variable())),
                        flags.getOrDefault(option, List.of()).stream()
                                .map(v -> new RawValue(v, option.flag())))
                .toList();
    }

    /** Returns an environment variable that is not a neurod option, or "" if it is not set. */
    String environment(String variable) {
        return environment.getOrDefault(variable, "");
    }
}
