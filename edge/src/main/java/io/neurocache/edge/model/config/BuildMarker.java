package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code purge-on-build}, which specifies how to find out which build of an
 * application is running, or which version its content has.
 *
 * @param paths the path and query to request, followed by any alternatives
 * @param headers the names of the response headers that identify the build
 * @param body the regular expressions whose matches in the response body identify the build
 * @param interval the time between two checks
 * @param effect what happens to the cached responses after a change
 */
public record BuildMarker(
        List<String> paths,
        List<String> headers,
        List<Pattern> body,
        Duration interval,
        Effect effect) {
    private static final String HEADER = "response-header";
    private static final String BODY = "body";
    private static final int MAX_ENTRIES = 8;

    /** What a change does to the cached responses. */
    public enum Effect {
        /** Removes the pages and files, as a new build requires. */
        PURGE,
        /** Expires the pages as an edit does, and leaves the files alone. */
        EXPIRE
    }

    static @Nullable BuildMarker read(Mapping from, String key) {
        Mapping nested = from.mapping(key, List.of("path", HEADER, BODY, "every", "then"));
        if (nested == null) {
            return null;
        }
        if (!nested.names().contains(HEADER) && !nested.names().contains(BODY)) {
            from.addAtValue(key, "\"" + key + "\" requires \"response-header\" or \"body\"");
        }
        Effect effect = nested.string("then", Units.choices(Effect.class), Effect.PURGE);
        List<String> paths = nested.list("path", MAX_ENTRIES, RouteKey::healthPath);
        if (effect == Effect.PURGE && paths.size() > 1) {
            nested.addAtValue("path", "a list of paths requires \"then: expire\"");
        } else if (effect == Effect.EXPIRE && !nested.names().contains("path")) {
            from.addAtValue(key, "\"then: expire\" requires a \"path\", such as that of a feed");
        }
        Duration usual = effect == Effect.PURGE ? Duration.ofSeconds(5) : Duration.ofMinutes(5);
        return new BuildMarker(
                paths.isEmpty() ? List.of("/") : paths,
                nested.list(HEADER, MAX_ENTRIES, BuildMarker::headerName),
                nested.list(BODY, MAX_ENTRIES, BuildMarker::expression),
                nested.string("every", Units.durations("2s", "1d"), usual),
                effect);
    }

    private static String headerName(String text) {
        Check.argument(Tokens.isToken(text), "must be a header name, such as ETag");
        return text;
    }

    private static Pattern expression(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "must be a regular expression: " + e.getDescription(), e);
        }
    }

    /**
     * Returns a digest of the parts of a response that identify the build, or null if the response
     * has no such parts.
     */
    public @Nullable String buildOf(Fields response, String content) {
        Set<String> parts = new TreeSet<>();
        headers.forEach(name -> parts.addAll(response.all(name)));
        for (Pattern expression : body) {
            expression.matcher(content).results().forEach(match -> parts.add(match.group()));
        }
        return parts.isEmpty() ? null : Sha256.hex(parts.toString());
    }

    @Override
    public String toString() {
        return UrlText.of(paths.getFirst()) + " every " + Units.formatDuration(interval);
    }
}
