package io.neurocache.edge.http;

import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the common ways to percent-encode a URL. Each encoding is cached separately, so an operator
 * who looks up a URL may not know the exact key.
 */
public final class UrlEncodings {
    private static final Pattern ESCAPE = Pattern.compile("%\\p{XDigit}{2}");

    /** The punctuation that JavaScript's encodeURIComponent encodes, but browsers do not. */
    private static final String DELIMITERS = "$&+,:;=@";

    /** The punctuation that PHP's rawurlencode encodes, but browsers do not. */
    private static final String PUNCTUATION = DELIMITERS + "!'()*";

    private UrlEncodings() {}

    /**
     * Returns the target itself, followed by its other common encodings.
     *
     * @param target a path with an optional query
     */
    public static List<String> of(String target) {
        String path = target.split("\\?", 2)[0];
        String query = target.substring(path.length());
        String plain =
                withEscapes(
                        path,
                        escape -> {
                            String decoded = UrlPath.decoded(escape);
                            return (PUNCTUATION + "~").contains(decoded) ? decoded : escape;
                        });
        return Stream.of(
                        path,
                        plain,
                        UrlPath.escaped(plain, '%', DELIMITERS),
                        UrlPath.escaped(plain, '%', PUNCTUATION))
                .map(each -> each + query)
                .flatMap(each ->
                        Stream.of(
                                each,
                                withEscapes(each, escape -> escape.toUpperCase(Locale.ROOT)),
                                withEscapes(each, Tokens::lower)))
                .distinct()
                .toList();
    }

    private static String withEscapes(String text, UnaryOperator<String> change) {
        return ESCAPE.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(change.apply(match.group())));
    }
}
