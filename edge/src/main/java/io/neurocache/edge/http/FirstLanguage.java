package io.neurocache.edge.http;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The first language of a request's {@code Accept-Language} header. Browsers spell one preference
 * in many ways, such as {@code de-DE,de;q=0.9} and {@code de,en;q=0.3}, so a cache that compares
 * whole values gets few hits.
 *
 * <p>A page that is shared by first language lists {@link #NAME} in Vary. No request has that
 * header: the cache derives its value from {@code Accept-Language}. Such a page must have been
 * requested with nothing but its language, or one visitor's fallback languages could choose the
 * page for everyone.
 */
public final class FirstLanguage {
    /** The name that takes the place of {@code Accept-Language} in the key of such a page. */
    public static final String NAME = "NeuroCache-First-Language";

    /** The header from which the first language is taken. */
    public static final String SOURCE = "Accept-Language";

    /** Chinese, Portuguese and Serbian are written differently depending on script or region. */
    private static final Pattern FIRST =
            Pattern.compile(
                    "(?:((?:zh|pt|sr)(?:-\\w{2,8}){0,2})|([a-z]{2,3})(?:-\\w{1,8}){0,4})"
                            + "(?:;q=1(?:\\.0{0,3})?)?(?:,|$)");

    private FirstLanguage() {}

    /**
     * Returns a request's first language, such as {@code de} or {@code pt-BR}, or null if it names
     * none. If the header does not start with a language at full weight, the result is its whole
     * value.
     */
    public static @Nullable String of(Fields request) {
        String whole = UpstreamFields.sharedValue(request, SOURCE);
        if (whole == null) {
            return null;
        }
        Matcher first = FIRST.matcher(whole);
        return first.lookingAt()
                ? Objects.requireNonNullElse(first.group(1), first.group(2))
                : whole;
    }

    /** Returns the request's headers with only the first language in {@code Accept-Language}. */
    public static Fields reduce(Fields request) {
        String language = of(request);
        return language == null ? request : request.toBuilder().set(SOURCE, language).build();
    }

    /** Returns whether a request names nothing but its first language. */
    public static boolean isReduced(Fields request) {
        return Objects.equals(of(request), UpstreamFields.sharedValue(request, SOURCE));
    }
}
