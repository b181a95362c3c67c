package io.neurocache.neurod.config;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.docs.MarkdownFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The definition of a setting, which is a constant with a Markdown comment. The comment is read
 * from the source, so that a node never loads it.
 *
 * @param field the name of the constant, which is a {@link RouteKey}, a {@link Limit} or a string
 */
record Definition(Class<?> owner, String field, String comment) {
    private static final Pattern COMMENTED =
            Pattern.compile("(?m)((?:^ *///.*\n)++)[^=(]*?(\\w+)(?: =|\\()");

    /** Returns the definitions in a class of the edge or the daemon, in their order. */
    static Stream<Definition> in(Class<?> owner) {
        String module = owner.getPackageName().split("\\.", -1)[2];
        Path source = Path.of(module, "src/main/java", owner.getName().replace('.', '/') + ".java");
        try {
            return COMMENTED
                    .matcher(Files.readString(MarkdownFiles.PROJECT.resolve(source)))
                    .results()
                    .map(found ->
                            new Definition(
                                    owner,
                                    found.group(2),
                                    found.group(1).replaceAll("(?m)^ */// ?", "").strip()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Object constant() {
        return read(owner, field, null).orElseThrow();
    }

    String name() {
        return switch (constant()) {
            case RouteKey<?> key -> key.name();
            case Limit limit -> limit.key();
            case Object name -> (String) name;
        };
    }

    /**
     * Returns the default in Markdown, or an empty string if the setting is unset or empty by
     * default. The default of a string {@code NAME} is the duration {@code DEFAULT_NAME} beside it.
     */
    String shownDefault() {
        if (constant() instanceof RouteKey<?> key) {
            return switch (read(RouteKey.class, "defaultValue", key).orElse("")) {
                case Boolean _, Duration _, Enum<?> _ -> "`" + showDefault(key) + "`";
                case String text when !text.isEmpty() -> "`" + text + "`";
                case FetchCost _ -> showDefault(key);
                default -> "";
            };
        }
        return read(owner, "DEFAULT_" + field, null)
                .map(value -> "`" + Units.formatDuration((Duration) value) + "`")
                .orElse("");
    }

    private static <T> String showDefault(RouteKey<T> key) {
        var empty = new Rule(RuleReader.EVERYTHING, Conditions.NONE, new Rule.Source(0, "", false));
        return empty.with(key, key.defaultValue()).show(key);
    }

    private static Optional<Object> read(Class<?> type, String name, @Nullable Object instance) {
        return Stream.of(type.getDeclaredFields())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .flatMap(
                        each -> ReflectionSupport.tryToReadFieldValue(each, instance).toOptional());
    }
}
