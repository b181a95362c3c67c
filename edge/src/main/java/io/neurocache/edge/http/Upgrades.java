package io.neurocache.edge.http;

import java.util.List;
import java.util.regex.Pattern;

/** Decides to which protocols a client and an origin may switch (RFC 9110 §7.8). */
public final class Upgrades {
    private static final Pattern PROTOCOL = Pattern.compile("[\\w.+-]++(/[\\w.+-]++)?");

    /**
     * Protocols that carry further HTTP requests, which no route would see. Some servers search the
     * field for their name.
     */
    private static final Pattern CARRIES_HTTP =
            Pattern.compile("h2c|http/|^(h2|h3|http|tls)\\b", Pattern.CASE_INSENSITIVE);

    private Upgrades() {}

    /**
     * Returns the Upgrade field of a request without forbidden protocols; empty if none is left.
     */
    public static String allowed(Fields request) {
        List<String> protocols = Tokens.list(request, "Upgrade");
        protocols.removeIf(
                each -> !PROTOCOL.matcher(each).matches() || CARRIES_HTTP.matcher(each).find());
        return String.join(", ", protocols);
    }

    /** Returns whether a 101 response names a protocol, and only those that were requested. */
    static boolean isRequested(Fields request, Fields response) {
        List<String> chosen = Tokens.list(response, "Upgrade");
        return !chosen.isEmpty()
                && chosen.stream().allMatch(each -> Tokens.has(request, "Upgrade", each));
    }
}
