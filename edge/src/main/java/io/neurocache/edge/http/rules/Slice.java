package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A byte range from a specific version of a large response. The cache treats each slice as an
 * independent 200 response with its own key, so slices are fetched, verified, shared and evicted
 * like any other object.
 *
 * @param layout the version and layout of the body that the slice belongs to
 * @param first the offset of the slice's first byte within the full body
 * @param last the offset of the slice's last byte, inclusive
 */
public record Slice(Slices layout, long first, long last) {
    /**
     * The marker that identifies a slice key. Clients cannot request such a key directly, because
     * request targets never contain {@code #}.
     */
    static final String MARK = "#slice=";

    private static final Pattern NAME =
            Pattern.compile("([\\p{XDigit}.]{1,64})\\.(\\d{1,18})-(\\d{1,18})");

    /** Returns whether a cache key refers to a slice. */
    public static boolean isKey(String key) {
        return key.contains(MARK);
    }

    /** Returns the slice that a cache key refers to, or null if the key is not a slice key. */
    public static @Nullable Slice ofKey(String key) {
        int mark = key.indexOf(MARK);
        return mark < 0 ? null : parse(key.substring(mark + MARK.length()));
    }

    /**
     * Returns the slice that a peer has requested using {@link #toPeer}, or null if the request is
     * not for a slice.
     */
    public static @Nullable Slice ofPeer(Fields request) {
        return StructuredDictionary.of(request, PeerRequestInfo.NAME).get("slice")
                        instanceof StringItem(String name)
                ? parse(name)
                : null;
    }

    private static @Nullable Slice parse(String name) {
        Matcher parts = NAME.matcher(name);
        Slices layout = parts.matches() ? Slices.parse(parts.group(1)) : null;
        return layout == null
                ? null
                : new Slice(layout, Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)));
    }

    private String name() {
        return layout.fieldValue() + '.' + first + '-' + last;
    }

    /**
     * Returns the key that determines which node owns a cache key. Overlapping slices have the same
     * owner, so that it can serve a small slice from a larger one.
     */
    public static String ownerKey(String key) {
        Slice slice = ofKey(key);
        return slice == null
                ? key
                : slice.layout.at(slice.first).key(key.substring(0, key.indexOf(MARK)));
    }

    public long length() {
        return last - first + 1;
    }

    /** Returns the cache key of this slice, given the key of the full response. */
    public String key(String headKey) {
        return headKey + MARK + name();
    }

    /**
     * Returns the dictionary member that requests this slice in the {@code NeuroCache-Peer} header.
     */
    public String toPeer() {
        return "slice=" + tag();
    }

    /**
     * Returns the entity tag of this slice. The tag is internal to the cache and means nothing to
     * the origin.
     */
    public String tag() {
        return '"' + name() + '"';
    }

    /** Returns whether a response contains this slice, based on its status and entity tag. */
    public boolean isIn(ResponseHead response) {
        return response.status() == StatusCodes.OK && tag().equals(response.fields().first("ETag"));
    }

    /**
     * Returns whether an origin response has the same version of the content as this slice.
     *
     * @param wholeLength the length of the full body in bytes
     */
    public boolean hasVersionOf(Fields response, long wholeLength) {
        return layout.id().startsWith(Slices.version(response, wholeLength));
    }

    /** Returns the largest slice that contains this one and passes a test, or null if none does. */
    public @Nullable Slice largestCovering(Predicate<Slice> test) {
        for (int size = layout.sliceBytes(); size > 0; size /= 2) {
            Slice slice = layout.at(first, size);
            if (test.test(slice)) {
                return slice;
            }
            if (slice.equals(this)) {
                break;
            }
        }
        return null;
    }
}
