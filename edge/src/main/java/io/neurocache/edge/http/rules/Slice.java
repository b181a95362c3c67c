package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A part of one version of a large response. The cache treats it as a response with status 200
 * under a key of its own, so it is fetched, checked, shared and evicted like any other.
 *
 * @param id see {@link Slices}
 * @param first offset of its first byte in the whole body
 * @param last offset of its last byte, inclusive
 */
public record Slice(String id, long first, long last) {
    /** No request target contains a number sign, so no client can name a slice. */
    static final String MARK = "#slice=";

    private static final Pattern NAME =
            Pattern.compile("(\\p{XDigit}{32})\\.(\\d{1,18})-(\\d{1,18})");

    public static boolean isKey(String key) {
        return key.contains(MARK);
    }

    /** Returns the slice that a cache key names; null for other keys. */
    public static @Nullable Slice ofKey(String key) {
        int mark = key.indexOf(MARK);
        return mark < 0 ? null : parse(key.substring(mark + MARK.length()));
    }

    /** Returns the slice that a peer requests with {@link #toPeer}; null if it names no slice. */
    public static @Nullable Slice ofPeer(Fields request) {
        return StructuredDictionary.of(request, PeerRequestInfo.NAME).get("slice")
                        instanceof StringItem(String name)
                ? parse(name)
                : null;
    }

    private static @Nullable Slice parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new Slice(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)))
                : null;
    }

    public long length() {
        return last - first + 1;
    }

    /** Returns its cache key, given that of its head. */
    public String key(String headKey) {
        return headKey + MARK + id + '.' + first + '-' + last;
    }

    /** Returns the member of {@code NeuroCache-Peer} that names it. */
    public String toPeer() {
        return "slice=" + tag();
    }

    /** Returns its entity tag in the cache. No origin knows it. */
    public String tag() {
        return '"' + id + '.' + first + '-' + last + '"';
    }

    public boolean isIn(ResponseHead response) {
        return response.status() == StatusCodes.OK && tag().equals(response.fields().first("ETag"));
    }

    /** Returns whether an origin's response is of its version, given the length of the whole. */
    public boolean hasVersionOf(Fields response, long wholeLength) {
        return id.startsWith(Slices.version(response, wholeLength));
    }
}
