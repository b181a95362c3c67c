package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces environment variables in the values of a file. It runs after the YAML parser, so a
 * variable cannot add keys, and its own value is not searched again.
 *
 * @param prefix of the names that may be read
 */
record Variables(Map<String, String> environment, String prefix) {
    /** For a file of this node. */
    static final Variables ALL = new Variables(System.getenv(), "");

    /** For a file from the API, whose author must not get the secrets of the process. */
    static final Variables SHARED = new Variables(System.getenv(), "NEURO_VAR_");

    private static final Pattern REFERENCE =
            Pattern.compile("\\$\\$\\{?|\\$\\{(?:([A-Za-z_]\\w*+)(?::-([^{}]*+))?})?");

    /** Replaces the variables, or throws if one is malformed, forbidden or not set. */
    String expand(String text) {
        return expand(text, UnaryOperator.identity());
    }

    /** The same for a text in which {@code $name} is a value of the request, and $$ is $. */
    String expandTemplate(String text) {
        return expand(text, value -> value.replace("$", "$$"));
    }

    private String expand(String text, UnaryOperator<String> escape) {
        return REFERENCE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(value(found, escape)));
    }

    private String value(MatchResult reference, UnaryOperator<String> escape) {
        if (reference.group().startsWith("$$")) {
            return reference.group().replace("$${", "${");
        }
        String name = reference.group(1);
        Check.argument(
                name != null,
                "a variable must be ${NAME} or ${NAME:-default}; write $${ for the text ${");
        Check.argument(
                name.startsWith(prefix),
                "a file for all nodes may only use variables whose names start with " + prefix);
        String value = environment.getOrDefault(name, "");
        String fallback = reference.group(2);
        // An empty value would often turn a rule off.
        Check.argument(
                !value.isEmpty() || fallback != null,
                "the environment variable " + name + " is empty or not set");
        return value.isEmpty() ? fallback : escape.apply(value);
    }
}
