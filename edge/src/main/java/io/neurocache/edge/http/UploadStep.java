package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An operation that one node asks another to perform on an uploaded object. The operation is
 * encoded as additional dictionary entries in the {@linkplain PeerRequestInfo peer header}, such as
 * {@code upload="PUBLISH", version=81, index=17}. A new version is first staged (stored but not yet
 * visible), and is published once the cluster has confirmed it.
 *
 * @param version the version of the staged object, or 0 for {@link Kind#READ}
 * @param index the index of the upload's log entry for {@link Kind#PUBLISH}, and 0 otherwise
 */
public record UploadStep(Kind kind, long version, long index) {
    /**
     * The highest version number, which is the largest integer that Structured Fields can
     * represent.
     */
    public static final long MAX_VERSION = 999_999_999_999_999L;

    /** The operation that the receiving node should perform. */
    public enum Kind {
        /** Send the current version. The requesting node has already applied the route's rules. */
        READ,
        /** Fetch the given version from the requesting node and stage it. */
        COPY,
        /** Send the staged version. */
        READ_STAGED,
        /** Publish the staged version, because its log entry has been confirmed. */
        PUBLISH,
        /** Discard the staged version, because its log entry was rejected. */
        DROP
    }

    /**
     * Reads the operation from a peer's request headers, or returns null if it is missing or
     * invalid.
     */
    public static @Nullable UploadStep of(Fields request) {
        // Most requests are ordinary fetches, whose header need not be parsed.
        String text = request.combined(PeerRequestInfo.NAME);
        if (text == null || !text.contains("upload=")) {
            return null;
        }
        Map<String, StructuredDictionary.Item> members =
                StructuredDictionary.of(request, PeerRequestInfo.NAME);
        if (members.get("upload") instanceof StringItem(String name)
                && members.get("version") instanceof IntegerItem(long version)
                && members.get("index") instanceof IntegerItem(long index)
                && version >= 0) {
            for (Kind kind : Kind.values()) {
                if (kind.name().equals(name)) {
                    return new UploadStep(kind, version, index);
                }
            }
        }
        return null;
    }

    /** Formats this operation as dictionary members for the peer header. */
    public String fieldValue() {
        return "upload=\"" + kind + "\", version=" + version + ", index=" + index;
    }
}
