package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.MediaTypes;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@code purge-on-build}, which specifies how to find out which build of an application
 * is running, or which version its content has.
 *
 * @param paths the path and query to request, followed by any alternatives
 * @param headers the names of the response headers that identify the version
 * @param body the regular expressions whose matches in the response body identify the version
 * @param interval the time between two polls
 * @param effect what happens to the cached responses after a change
 */
public record PollRule(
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

    static List<PollRule> readAll(Mapping from, String key) {
        List<String> known = List.of("path", HEADER, BODY, "every", "then");
        Mapping only = from.isMapping(key) ? from.mapping(key, known) : null;
        List<Mapping> entries =
                only == null
                        ? from.atMost(key, MAX_ENTRIES, from.mappings(key, known))
                        : List.of(only);
        return entries.stream().map(entry -> read(from, key, entry)).toList();
    }

    private static PollRule read(Mapping from, String key, Mapping nested) {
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
        return new PollRule(
                paths.isEmpty() ? List.of("/") : paths,
                nested.list(HEADER, MAX_ENTRIES, PollRule::headerName, NameKind.HEADER),
                nested.list(BODY, MAX_ENTRIES, PollRule::expression),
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

    public boolean isForBuild() {
        return effect == Effect.PURGE;
    }

    /**
     * Returns the version that a response shows, or null if it shows none.
     *
     * <p>An application without a home page reveals its build on its error page. The version of the
     * content is never read from HTML, which may come from a firewall. It is read from a redirect,
     * because WordPress sets a feed's headers before a plugin redirects it.
     */
    public @Nullable String versionOf(ResponseHead head, String content) {
        boolean isUsable =
                isForBuild()
                        ? head.status() == 200 || head.status() == 404
                        : (head.status() == 200 || AbsoluteUrl.isRedirect(head))
                                && !MediaTypes.of(head.fields()).equals("text/html");
        if (!isUsable) {
            return null;
        }
        String ofHeaders =
                digest(headers.stream().flatMap(name -> head.fields().all(name).stream()));
        String ofBody =
                digest(
                        body.stream()
                                .flatMap(each -> each.matcher(content).results())
                                .map(MatchResult::group));
        return ofHeaders.isEmpty() && ofBody.isEmpty() ? null : ofHeaders + "/" + ofBody;
    }

    private static String digest(Stream<String> parts) {
        List<String> sorted = parts.distinct().sorted().toList();
        return sorted.isEmpty() ? "" : Sha256.hex(sorted.toString());
    }

    /**
     * Returns whether two versions were both read from a body, and differ at most in the headers.
     */
    public static boolean haveSameBody(String version, String other) {
        return !version.endsWith("/") && other.endsWith(version.substring(version.indexOf('/')));
    }

    @Override
    public String toString() {
        return UrlText.of(paths.getFirst()) + " every " + Units.formatDuration(interval);
    }
}
