package io.neurocache.neurod.admin;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.neurod.common.http.RequestException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A search for text in the names of objects, which are their URLs or {@code /cache/KEY}. It ignores
 * case, and sees the names only with their secrets hidden, so no series of searches can reveal one.
 *
 * @param parts the pieces of text that a name must contain, in this order
 */
record NameSearch(List<String> parts) {
    static final NameSearch ALL = new NameSearch(List.of());

    /** The limit keeps the request that passes a search to another node within 8 KiB. */
    static final int MAX_CHARS = 2_000;

    /** Reads text as a user types or pastes it, in which {@code *} stands for any text. */
    static NameSearch of(String text) throws RequestException {
        String encoded = UrlPath.escaped(text.strip(), '%', " ");
        if (Math.max(text.length(), encoded.length()) > MAX_CHARS) {
            throw new RequestException(
                    "The search is longer than "
                            + MAX_CHARS
                            + " characters. Enter a part of the URL.");
        }
        String[] parts = Tokens.lower(UrlText.of(encoded)).split("\\*", -1);
        return new NameSearch(Stream.of(parts).filter(part -> !part.isEmpty()).toList());
    }

    boolean matches(String key) {
        if (parts.isEmpty()) {
            return true;
        }
        String name = Tokens.lower(UrlText.of(CacheKey.isPage(key) ? key : "/cache/" + key));
        int from = 0;
        for (String part : parts) {
            int at = name.indexOf(part, from);
            if (at < 0) {
                return false;
            }
            from = at + part.length();
        }
        return true;
    }
}
