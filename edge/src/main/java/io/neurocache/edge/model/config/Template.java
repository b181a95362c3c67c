package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads text in which {@code $name} is one of the {@link RequestValues}, and {@code $$} a dollar
 * sign. Errors do not quote the text, which may be a secret.
 */
public final class Template {
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\$|\\w++)");

    private Template() {}

    /** Returns the text of a key that takes no variables, or throws if it has one. */
    public static String literal(String text) {
        Check.argument(
                variables(text).isEmpty(),
                "this key takes no variables; write $$ for a dollar sign");
        return expand(text, name -> name);
    }

    static List<String> variables(String text) {
        return VARIABLE.matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(name -> !name.equals("$"))
                .toList();
    }

    /** Replaces the variables. Their values are not searched again. */
    static String expand(String text, UnaryOperator<String> values) {
        return VARIABLE.matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                found.group(1).equals("$") ? "$" : values.apply(found.group(1))));
    }
}
