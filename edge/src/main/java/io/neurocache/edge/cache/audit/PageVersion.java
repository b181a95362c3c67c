package io.neurocache.edge.cache.audit;

import io.neurocache.edge.cache.inspection.PageText;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.config.PrecedingText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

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
        // A copy has lost the cookies, so they must not count in the origin's response either.
        Fields kept = fields.without(line -> line.isNamed("Set-Cookie"));
        String stable = new PageText(body, kept, accepted, nowMillis).stable();
        return new PageVersion(
                status,
                PageText.hash(start + body),
                PageText.hash(start + stable),
                PageText.hash(start + Widgets.remove(stable)));
    }

    /** Returns whether the origin denied access to the page. */
    boolean isRefusal() {
        return status == 401 || status == 403 || status == 451;
    }
}
