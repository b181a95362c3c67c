package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.HostMap;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the headers of HTTP Cache Groups (RFC 9875). An origin assigns a response to groups with
 * {@code Cache-Groups}, and invalidates whole groups with {@code Cache-Group-Invalidation}.
 *
 * <p>A group is stored and purged as a {@linkplain CacheTag tag}. The tag includes the host, so
 * that one site cannot invalidate another site's groups.
 *
 * <p>The RFC requires quoted strings. Unquoted names are accepted too, because ignoring them would
 * silently leave outdated pages in the cache.
 */
public final class CacheGroups {
    /** The implicit group of every response that is not a {@linkplain StaticFiles static file}. */
    public static final String PAGES = "neurocache-pages";

    /** The group of the responses that a static site sends in place of missing files. */
    public static final String NOT_FOUND = "neurocache-not-found";

    private static final String TAG_PREFIX = "neurocache-group:";

    /** Matches a quoted or unquoted name up to the start of its parameters. */
    private static final Pattern NAME = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|[^;]*+");

    private CacheGroups() {}

    /** Returns the names of the groups that a response belongs to. */
    public static List<String> of(Fields response) {
        return names(response, "Cache-Groups");
    }

    /**
     * Returns the names of the groups that a response invalidates. The caller must ignore them if
     * the request's method is safe (RFC 9875 §3).
     */
    public static List<String> invalidatedBy(Fields response) {
        return names(response, "Cache-Group-Invalidation");
    }

    private static List<String> names(Fields fields, String header) {
        return fields.contains(header)
                ? Tokens.list(fields, header).stream().map(CacheGroups::name).distinct().toList()
                : List.of();
    }

    private static String name(String member) {
        Matcher matcher = NAME.matcher(member);
        String name = matcher.lookingAt() ? Tokens.trim(matcher.group()) : member;
        return Objects.requireNonNullElse(Tokens.unquote(name), name);
    }

    /**
     * Returns the tag for a group on a host, regardless of the port. A name that is too long or
     * otherwise invalid in a tag is simplified, which at worst causes a purge to remove more than
     * necessary.
     */
    public static String tag(String authority, String group) {
        String tag = TAG_PREFIX + HostMap.normalized(authority) + "/" + group;
        String start = tag.substring(0, Math.min(tag.length(), CacheTag.MAX_TAG_CHARS));
        return Tokens.printable(start);
    }

    /** Returns whether a tag was created by {@link #tag}. */
    public static boolean isTag(String tag) {
        return tag.startsWith(TAG_PREFIX);
    }
}
