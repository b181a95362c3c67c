package io.neurocache.edge.http.address;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory on the node's own host that serves as an origin.
 *
 * @param path the absolute path. Its symbolic links are resolved for each request, because a
 *     deployment may point them elsewhere.
 * @param bounds the directories in one of which the resolved path must lie, or an empty list if the
 *     host's operator has named the directory
 */
public record Directory(String path, List<String> bounds) {
    /** The files in which hosts such as Netlify and Cloudflare Pages look for a site's rules. */
    public static final List<String> RULE_FILES = List.of("_redirects", "_headers");

    private static final Pattern RULE_FILE =
            Pattern.compile("(?i)(" + String.join("|", RULE_FILES) + ")(\\.(br|gz|zst))?");

    public Directory {
        bounds = List.copyOf(bounds);
    }

    /**
     * Returns whether an origin is written as a path, such as {@code /srv/www} or {@code ./public}.
     */
    public static boolean isPath(String origin) {
        return origin.matches("\\.\\.?(/.*)?|/(?!/).*");
    }

    /** Returns whether a path inside a directory has a hidden part, and must not be served. */
    public static boolean isHidden(String relativePath) {
        return Stream.of(relativePath.split("/", -1))
                .anyMatch(name -> name.startsWith(".") && !name.equals(".well-known"));
    }

    /** Returns whether a name is that of one of the {@link #RULE_FILES} or a compressed copy. */
    public static boolean isRuleFile(String name) {
        return RULE_FILE.matcher(name).matches();
    }

    /** Returns whether the directory was chosen over the network, in the shared configuration. */
    public boolean isConfined() {
        return !bounds.isEmpty();
    }
}
