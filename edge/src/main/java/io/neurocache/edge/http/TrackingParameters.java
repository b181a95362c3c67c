package io.neurocache.edge.http;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The query parameters that ads, newsletters and analytics tools add to links, and the playback
 * statistics that video players add. The origin returns the same content with or without them.
 */
public final class TrackingParameters {
    /** The parameter names. A trailing asterisk matches any suffix. */
    public static final List<String> PATTERNS =
            List.of(
                    ("utm_* mtm_* pk_* gclid gclsrc gbraid wbraid dclid gad_* fbclid msclkid yclid"
                                    + " ttclid twclid li_fat_id igshid mc_cid mc_eid _ga _gl _hsenc"
                                    + " _hsmi srsltid _kx epik CMCD")
                            .split(" "));

    private TrackingParameters() {}

    /** Returns a URL without its tracking parameters. */
    public static String removeFrom(String url) {
        int mark = url.indexOf('?');
        if (mark < 0) {
            return url;
        }
        String kept =
                Stream.of(url.substring(mark + 1).split("&", -1))
                        .filter(parameter -> in("?" + parameter).isEmpty())
                        .collect(Collectors.joining("&"));
        return url.substring(0, mark) + (kept.isEmpty() ? "" : "?" + kept);
    }

    /**
     * Returns the tracking patterns that match any of the URL's query parameters, in alphabetical
     * order.
     */
    public static Set<String> in(String url) {
        Set<String> found = new TreeSet<>();
        int mark = url.indexOf('?');
        for (String parameter : url.substring(mark < 0 ? url.length() : mark + 1).split("&", -1)) {
            String name = parameter.split("=", 2)[0];
            for (String pattern : PATTERNS) {
                if (pattern.endsWith("*")
                        ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
                        : name.equals(pattern)) {
                    found.add(pattern);
                }
            }
        }
        return found;
    }
}
