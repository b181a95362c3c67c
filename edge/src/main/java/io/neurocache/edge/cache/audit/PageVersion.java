package io.neurocache.edge.cache.audit;

import io.neurocache.edge.cache.inspection.PageText;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.config.PrecedingText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Three hashes of a response's status, redirect target and decoded body, by which responses are
 * compared without keeping their text.
 *
 * @param exact the hash of the whole text
 * @param stable the hash of the text without the harmless differences that {@link PageText} lists
 * @param content the hash of the same text without its {@link Widgets}
 */
public record PageVersion(int status, long exact, long stable, long content) {
    private static final int MAX_DECODED_BYTES = 4 << 20;
    private static final Pattern SINGLE_VALUE = Pattern.compile("[\\w+/=.%-]++");

    /**
     * Hashes a response, in time proportional to its decoded size.
     *
     * @param accepted the route's {@code ignore-random} setting
     * @param nowMillis the wall-clock time
     * @throws IOException if the body cannot be decoded or is too large
     */
    public static PageVersion of(
            RecordedResponse response, List<PrecedingText> accepted, long nowMillis)
            throws IOException {
        int status = response.head().status();
        Fields fields = response.head().fields();
        String start = status + " " + fields.all("Location") + " ";
        String body = new String(response.decode(MAX_DECODED_BYTES), StandardCharsets.ISO_8859_1);
        Fields kept = fields.without(line -> !explainsBody(line) && !isToken(line));
        String stable = new PageText(body, kept, accepted, nowMillis).stable();
        return new PageVersion(
                status,
                PageText.hash(start + body),
                PageText.hash(start + stable),
                PageText.hash(start + Widgets.remove(stable)));
    }

    /** Returns whether a header gives the page's current time or its nonce. */
    private static boolean explainsBody(Field line) {
        return line.isNamed("Date")
                || Tokens.lower(line.name()).startsWith("content-security-policy");
    }

    /** Only tokens are compared, because a copy has lost its cookies and some other headers. */
    private static boolean isToken(Field line) {
        return SINGLE_VALUE.matcher(line.value()).matches()
                && !line.isNamed("Set-Cookie")
                && Credentials.isCredential(line);
    }

    /** Returns whether the origin denied access to the page. */
    boolean isRefusal() {
        return status == 401 || status == 403 || status == 451;
    }
}
