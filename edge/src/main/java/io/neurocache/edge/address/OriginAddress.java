package io.neurocache.edge.address;

import io.neurocache.base.Check;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of an origin server: scheme, host and port, and the path below which it has the site.
 * Or a Unix socket, whose server gets requests for {@code http://localhost}.
 *
 * @param tls whether the scheme is https
 * @param host in lower case; an IPv6 address without brackets
 * @param port 1 to 65535
 * @param path empty, or a path such as {@code /base} that precedes that of each request
 * @param socket the absolute path of a Unix socket; empty for TCP
 */
public record OriginAddress(boolean tls, String host, int port, String path, String socket) {
    private static final String UNIX = "unix:";

    /** The longest path of a socket that all systems accept. */
    private static final int MAX_SOCKET_CHARS = 103;

    private static final Pattern SOCKET = Pattern.compile("(/(?!\\.+(/|$))[!-~&&[^/:]]+)+");

    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final int MAX_PORT = 65_535;

    /** Segments of unreserved characters, but none of dots only. */
    private static final Pattern PATH = Pattern.compile("(/(?!\\.+(/|$))[A-Za-z0-9._~-]+)+");

    public OriginAddress {
        host = host.toLowerCase(Locale.ROOT);
        @Nullable String error = HostPort.hostError(host);
        if (error != null) {
            throw new IllegalArgumentException(error);
        }
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("port " + port + " is not between 1 and 65535");
        }
        if (!path.isEmpty() && !PATH.matcher(path).matches()) {
            throw new IllegalArgumentException("the path of an origin must be like /base/files");
        }
    }

    /** Creates an address for TCP. */
    public OriginAddress(boolean tls, String host, int port, String path) {
        this(tls, host, port, path, "");
    }

    /**
     * Parses {@code http://host[:port][/path]} or {@code https://host[:port][/path]}, with or
     * without a trailing slash, or {@code unix:/path}.
     *
     * @throws IllegalArgumentException when the text is not valid; the message says what is
     *     accepted
     */
    public static OriginAddress parse(String url) {
        if (url.startsWith(UNIX)) {
            String socket = url.substring(UNIX.length()).replaceFirst("^/+", "/");
            Check.argument(
                    socket.length() <= MAX_SOCKET_CHARS && SOCKET.matcher(socket).matches(),
                    "a socket needs an absolute path of up to 103 characters: unix:/run/app.sock");
            return new OriginAddress(false, "localhost", HTTP_PORT, "", socket);
        }
        int schemeEnd = url.indexOf("://");
        String scheme = schemeEnd < 0 ? "" : url.substring(0, schemeEnd).toLowerCase(Locale.ROOT);
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new IllegalArgumentException(
                    "an origin must be http://HOST[:PORT][/PATH], https://HOST[:PORT][/PATH] or"
                            + " unix:/PATH");
        }
        String rest = url.substring(schemeEnd + "://".length());
        Check.argument(!rest.startsWith(UNIX + "/"), "a socket has no scheme: unix:/run/app.sock");
        requireAuthorityAndPath(rest);
        if (rest.endsWith("/")) {
            rest = rest.substring(0, rest.length() - 1);
        }
        int slash = rest.indexOf('/');
        String authority = slash < 0 ? rest : rest.substring(0, slash);
        String path = slash < 0 ? "" : rest.substring(slash);
        boolean tls = scheme.equals("https");
        int defaultPort = tls ? HTTPS_PORT : HTTP_PORT;
        int hostEnd = authority.startsWith("[") ? authority.indexOf(']') + 1 : 0;
        if (authority.startsWith("[") && hostEnd == 0) {
            throw new IllegalArgumentException("[ is not closed");
        }
        int colon = authority.indexOf(':', hostEnd);
        if (colon < 0) {
            colon = authority.length();
        }
        if (colon != authority.length() && authority.indexOf(':', colon + 1) >= 0) {
            throw new IllegalArgumentException("an IPv6 address needs brackets: http://[::1]:80");
        }
        int port =
                colon == authority.length()
                        ? defaultPort
                        : HostPort.parsePort(authority.substring(colon + 1));
        return new OriginAddress(tls, unbracketed(authority.substring(0, colon)), port, path);
    }

    private static void requireAuthorityAndPath(String text) {
        Check.argument(text.indexOf('@') < 0, "an origin must not contain a user name or password");
        Check.argument(
                text.indexOf('?') < 0 && text.indexOf('#') < 0,
                "an origin must not have a query or a fragment");
    }

    private static String unbracketed(String host) {
        if (!host.startsWith("[")) {
            return host;
        }
        String literal = host.endsWith("]") ? host.substring(1, host.length() - 1) : "";
        Check.argument(literal.indexOf(':') >= 0, "[ ] must enclose an IPv6 address");
        return literal;
    }

    public boolean isSocket() {
        return !socket.isEmpty();
    }

    public OriginAddress withoutPath() {
        return new OriginAddress(tls, host, port, "", socket);
    }

    /** Returns the value for a Host header: without the port if it is the scheme's default. */
    public String authority() {
        String name = HostPort.bracketed(host);
        return port == (tls ? HTTPS_PORT : HTTP_PORT) ? name : name + ":" + port;
    }

    /** Returns {@code host:port}, an IPv6 address in brackets; or {@code unix:/path}. */
    public String hostAndPort() {
        return isSocket() ? UNIX + socket : HostPort.bracketed(host) + ":" + port;
    }

    /** Returns the address as a URL. */
    @Override
    public String toString() {
        return isSocket() ? UNIX + socket : (tls ? "https://" : "http://") + authority() + path;
    }
}
