package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one edge wants from another for an upload, as further members of {@link PeerRequestInfo}:
 * {@code upload="PUBLISH", version=81, index=17}.
 *
 * @param version that of the staged upload; 0 for {@link Kind#READ}
 * @param index that of its log entry for {@link Kind#PUBLISH}, otherwise 0
 */
public record UploadStep(Kind kind, long version, long index) {
    /** The largest integer of Structured Fields. */
    public static final long MAX_VERSION = 999_999_999_999_999L;

    public enum Kind {
        /** Send the current version. The requester has applied the rules of the route. */
        READ,
        /** Get the version from the requester, and stage it. */
        COPY,
        /** Send the staged version. */
        READ_STAGED,
        /** Publish it: its entry is confirmed. */
        PUBLISH,
        /**
         * Drop it: its entry was rejected. No upload has version 0, so a request to drop that
         * version serves as a ping.
         */
        DROP
    }

    /** Parses the fields of a request; null if they have no valid step. */
    public static @Nullable UploadStep of(Fields request) {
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

    /** Returns its members of the field. */
    public String fieldValue() {
        return "upload=\"" + kind + "\", version=" + version + ", index=" + index;
    }
}
