package io.neurocache.edge.config;

import io.neurocache.base.Check;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A service that decides for each request whether it may pass.
 *
 * @param target the path and query to request from it
 * @param copied the fields of its response that the origin gets
 */
public record ForwardAuth(OriginAddress address, String target, List<String> copied) {
    private static final String URL = "url";
    private static final String COPY_HEADERS = "copy-headers";

    /** Reads a URL, or a mapping with one and the fields to copy. */
    static @Nullable ForwardAuth read(Mapping from, String key) {
        Mapping nested = from.isMapping(key) ? from.mapping(key, List.of(URL, COPY_HEADERS)) : null;
        if (nested == null) {
            return from.string(key, url -> parse(url, List.of()));
        }
        if (!nested.names().contains(URL)) {
            from.addAtValue(key, key + " needs a url");
        }
        List<String> copied =
                nested.atMost(COPY_HEADERS, 64, nested.strings(COPY_HEADERS, ForwardAuth::name));
        return nested.string(URL, url -> parse(url, List.copyOf(copied)));
    }

    private static String name(String text) {
        FieldChanges.checked(text, "");
        Check.argument(!text.contains("*"), "must be the whole name of a field");
        return text;
    }

    private static ForwardAuth parse(String text, List<String> copied) {
        String url = Template.literal(text);
        Check.argument(
                url.matches("https?://[^#]+") && Tokens.isTarget(url),
                "must be a URL such as http://127.0.0.1:9091/api/authz/forward-auth");
        int slash = Tokens.indexOf(url, '/', url.indexOf("//") + 2, url.length());
        String target = slash == url.length() ? "/" : url.substring(slash);
        return new ForwardAuth(OriginAddress.parse(url.substring(0, slash)), target, copied);
    }

    /** Returns the service as an origin with the default timeouts. */
    public OriginGroup group() {
        Duration timeout = RouteKey.RESPONSE_TIMEOUT.defaultValue();
        return new OriginGroup(
                List.of(address),
                RouteKey.CONNECT_TIMEOUT.defaultValue(),
                timeout,
                "",
                new OriginRules(
                        OriginRules.Balance.FIRST,
                        List.of(),
                        0,
                        timeout,
                        null,
                        OriginRules.Http2.AUTO,
                        OriginCost.NONE),
                OriginSite.NONE);
    }

    @Override
    public String toString() {
        return UrlText.of(address + target) + (copied.isEmpty() ? "" : ", copies " + copied);
    }
}
