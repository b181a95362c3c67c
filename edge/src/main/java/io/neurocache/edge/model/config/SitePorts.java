package io.neurocache.edge.model.config;

import io.neurocache.edge.http.rules.CacheKey;
import java.util.List;
import java.util.Map;

/**
 * The ports at which visitors reach the sites. They appear in redirects and in cache keys.
 *
 * @param bound the local port of each listener that is open
 */
public record SitePorts(Map<Listener, Integer> bound) {
    public static final SitePorts NONE = new SitePorts(Map.of());

    private static final int DEFAULT_HTTPS = 443;

    public SitePorts {
        bound = Map.copyOf(bound);
    }

    /** Returns the port that visitors connect to, even if the listener is not open. */
    public int of(Listener listener) {
        return listener.publicPort() == 0
                ? bound.getOrDefault(listener, listener.address().port())
                : listener.publicPort();
    }

    /** Returns the URL of a host's home page at one of its listeners, as in a cache key. */
    public String homePage(String host, Listener listener) {
        return homePage(listener.isHttps() ? "https" : "http", host, of(listener));
    }

    /** Returns the URL of a host's home page, as in a cache key. */
    public static String homePage(String scheme, String host, int port) {
        return CacheKey.canonical(CacheKey.ofPage(scheme, host + ":" + port, "/"));
    }

    /**
     * Returns the authority to which a plain HTTP request for a host is redirected. If the site has
     * no listener for HTTPS, a proxy is expected to provide it on the default port.
     */
    public String httpsAuthority(String host, List<Listener> listeners) {
        int port =
                listeners.stream()
                        .filter(Listener::isHttps)
                        .findFirst()
                        .map(this::of)
                        .orElse(DEFAULT_HTTPS);
        return port == DEFAULT_HTTPS ? host : host + ":" + port;
    }
}
