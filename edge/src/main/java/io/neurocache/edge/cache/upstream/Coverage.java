package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.rules.ByteRanges;
import org.jspecify.annotations.Nullable;

/**
 * Describes how much of an object a response contains. If a fetch has requested only a range, its
 * listener still gets the status, the headers and the length of the whole object.
 *
 * @param isRangeRequested whether the origin was asked for a range
 * @param part the bytes that the body contains, or null if it contains all of them
 * @param isUsable false if the origin has responded to the range instead of the URL, for example
 *     with 416, so that the response says nothing about the object
 */
public record Coverage(
        boolean isRangeRequested, ByteRanges.@Nullable Single part, boolean isUsable) {
    /** The coverage of any response to a request for the whole object. */
    public static final Coverage WHOLE = new Coverage(false, null, true);

    /**
     * Returns the length of the body in bytes, given the object's length or -1 if it is unknown.
     */
    public long bodyBytes(long objectBytes) {
        return part == null ? objectBytes : part.length();
    }
}
