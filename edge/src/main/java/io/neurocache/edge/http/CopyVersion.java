package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.StringItem;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the body of a stored response between edges: {@code NeuroCache-Peer: has="…"}. A peer
 * with the same one responds with 304 and its whole head. Validators alone would not do, because an
 * origin may keep them for a new body.
 */
public record CopyVersion(String text) {
    /** That of a response without a validator, which is the same as no other. */
    private static final CopyVersion UNKNOWN = new CopyVersion("");

    /**
     * Returns the version of a response.
     *
     * @param checksum the CRC-32C of its body
     */
    public static CopyVersion of(ResponseHead head, long length, int checksum) {
        String tag = head.fields().first("ETag");
        String modified = head.fields().first("Last-Modified");
        long hashes =
                (long) checksum << Integer.SIZE
                        | Integer.toUnsignedLong(Objects.hash(tag, modified));
        return tag == null && modified == null
                ? UNKNOWN
                : new CopyVersion(
                        head.status() + "-" + length + "-" + HexFormat.of().toHexDigits(hashes));
    }

    /** Returns the version that the sender of a request has; null if it names none. */
    public static @Nullable CopyVersion of(Fields request) {
        return StructuredDictionary.of(request, PeerRequestInfo.NAME).get("has")
                        instanceof StringItem(String text)
                ? new CopyVersion(text)
                : null;
    }

    /** Returns whether two responses are known to have the same body. */
    public boolean isSame(CopyVersion other) {
        return equals(other) && !equals(UNKNOWN);
    }

    /** Returns a request to a peer that names this version. */
    public RequestHead addTo(RequestHead request) {
        return request.withFields(
                request.fields().toBuilder()
                        .add(PeerRequestInfo.NAME, "has=\"" + text + "\"")
                        .build());
    }
}
