package io.neurocache.edge.http.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Check;
import io.neurocache.edge.http.RequestHead;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Describes the <i>dialects</i> of purge requests: the methods, paths and headers that different
 * applications use to purge a cache. There is no standard for these requests, so they are defined
 * in the resource {@code purge-dialects.txt}. That file contains example requests in which the
 * request line and each header are labeled with a {@link Role}.
 *
 * <p>A method or header has the same role in every example. A request may therefore combine the
 * method from one example with the headers from another, which is necessary because many
 * applications make both configurable.
 *
 * <p>This class is immutable.
 */
public final class PurgeDialects {
    public static final PurgeDialects TABLE = load();

    private final Set<String> tagHeaders = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, Role> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, Role> methods = new HashMap<>();
    private final List<Marker> paths = new ArrayList<>();
    private final List<Marker> pathsOfGet;
    private final List<Marker> values = new ArrayList<>();

    /** The meaning of a request line or header in a purge request. */
    public enum Role {
        /**
         * The request URL identifies the page to purge, or several pages if it contains a wildcard.
         */
        URL,
        /**
         * The header value identifies a client, such as MediaWiki, whose URLs are always literal
         * and never contain wildcards.
         */
        EXACT,
        /** The URL or header is a regular expression that may match anywhere in a page's URL. */
        URL_PATTERN,
        /** The header is a regular expression for host names. */
        HOST_PATTERN,
        /**
         * The header lists the tags to purge. On a request line, this role means that the request
         * must include such a header.
         */
        TAGS,
        /** The header is a list of tags whose pages should only be marked as stale. */
        SOFT_TAGS,
        /** The header is either a list of tags or a regular expression for tags. */
        TAG_PATTERN,
        /** The header or the first path segment requests a purge of the whole site. */
        EVERYTHING,
        /**
         * The path consists of a fixed prefix followed by the path to purge, as in {@code
         * /purge/blog/post}.
         */
        LOCATION,
        /** The path contains the URL to purge in Zope's {@code /VirtualHostBase/} format. */
        VIRTUAL_HOST,
        /**
         * The header selects the type of purge: {@code default}, {@code exact}, {@code regex} or
         * {@code tags}.
         */
        MODE,
        /**
         * The method or header requests a soft purge, which marks pages as stale instead of
         * removing them.
         */
        SOFT,
        /** The header value marks a GET as a request to purge the page and fetch it again. */
        REFRESH,
        /**
         * The header value identifies a client whose GET of a {@link #LOCATION} is always a purge.
         */
        SENDER,
        /**
         * The request line or header is ignored. This is safe because honoring it could only reduce
         * the number of purged pages.
         */
        IGNORED
    }

    /**
     * Assigns a role to the requests that have a particular path prefix or header value.
     *
     * @param name a method or a header name
     * @param start the path prefix for a method, or the value prefix for a header
     */
    private record Marker(String name, String start, Role role) {
        boolean matches(@Nullable String text) {
            return text != null
                    && text.startsWith(start)
                    && (text.length() == start.length() || text.charAt(start.length()) == '/');
        }
    }

    private PurgeDialects(String table) {
        for (String line : table.lines().toList()) {
            String[] words = line.split(" +", 3);
            switch (words[0]) {
                case "", "#", "client", "source", "purges" -> {}
                case "response" -> tagHeaders.add(words[1].replace(":", ""));
                default -> {
                    Role role = Role.valueOf(words[0].toUpperCase(Locale.ROOT).replace('-', '_'));
                    if (words[1].endsWith(":")) {
                        addHeader(words[1].replace(":", ""), words[2], role);
                    } else {
                        addRequestLine(words[1], words[2], role);
                    }
                }
            }
        }
        pathsOfGet = paths.stream().filter(path -> path.name.equals("GET")).toList();
        // Accept the tag headers of responses in purge requests too, because custom cache
        // configurations often use the same header for both.
        tagHeaders.forEach(name -> headers.putIfAbsent(name, Role.TAG_PATTERN));
    }

    private static PurgeDialects load() {
        try (InputStream in = PurgeDialects.class.getResourceAsStream("purge-dialects.txt")) {
            return new PurgeDialects(new String(Objects.requireNonNull(in).readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the table of purge dialects", e);
        }
    }

    private void addHeader(String name, String value, Role role) {
        if (role == Role.EXACT || role == Role.REFRESH || role == Role.SENDER) {
            values.add(new Marker(name, value.split("/", 2)[0], role));
        } else {
            define(headers, name, role);
        }
    }

    private void addRequestLine(String method, String target, Role role) {
        switch (role) {
            case EVERYTHING, LOCATION, VIRTUAL_HOST ->
                    paths.add(new Marker(method, "/" + target.split("/", 3)[1], role));
            case IGNORED -> {}
            default -> define(methods, method, role);
        }
    }

    private static void define(Map<String, Role> roles, String name, Role role) {
        Role earlier = roles.put(name, role);
        Check.state(
                earlier == null || earlier == role,
                name + " has conflicting roles in the table of purge dialects");
    }

    /** Returns the names of the response headers that list tags, in alphabetical order. */
    List<String> tagHeaders() {
        return List.copyOf(tagHeaders);
    }

    /**
     * Returns the role of a request's method and path, or null if no dialect uses them. This method
     * does not allocate.
     */
    public @Nullable Role ofRequestLine(RequestHead request) {
        for (int i = 0; i < paths.size(); i++) {
            Marker path = paths.get(i);
            if (path.name.equals(request.method()) && path.matches(request.target())) {
                return path.role;
            }
        }
        return methods.get(request.method());
    }

    /**
     * Returns whether a GET is unambiguously a purge, based on its path and its sender. This method
     * does not allocate.
     */
    public boolean isAlwaysPurge(RequestHead get) {
        for (int i = 0; i < pathsOfGet.size(); i++) {
            if (pathsOfGet.get(i).matches(get.target())) {
                return hasValue(get, Role.SENDER);
            }
        }
        return false;
    }

    /**
     * Returns the role of a request header, or null if the header is unknown or its role depends on
     * its value.
     */
    public @Nullable Role ofHeader(String name) {
        return headers.get(name);
    }

    /**
     * Returns whether a request has a header value with the given role, which must be {@link
     * Role#EXACT}, {@link Role#REFRESH} or {@link Role#SENDER}. This method does not allocate.
     */
    public boolean hasValue(RequestHead request, Role role) {
        for (int i = 0; i < values.size(); i++) {
            Marker value = values.get(i);
            if (value.role == role && value.matches(request.fields().first(value.name))) {
                return true;
            }
        }
        return false;
    }
}
