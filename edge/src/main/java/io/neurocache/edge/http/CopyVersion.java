package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.StringItem;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A fingerprint of a stored response body. A node sends the fingerprint to a peer to revalidate its
 * own copy: {@code NeuroCache-Peer: has="…"}. If the peer holds the same version, it responds with
 * a 304 that carries all of the response's headers. The fingerprint includes a checksum because an
 * origin may change a body without changing its ETag or Last-Modified date.
 */
public record CopyVersion(String text) {
    /**
     * The version of a response that has no validator. It never matches any version, including
     * itself.
     */
    private static final CopyVersion UNKNOWN = new CopyVersion("");

    /**
     * Computes the version of a stored response.
     *
     * @param length the length of the body in bytes
     * @param checksum the CRC-32C of the body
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

    /**
     * Returns the version that the requesting peer already holds, or null if the request does not
     * specify a version.
     */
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

    /**
     * Returns a copy of the request with a header telling the peer that this node already holds
     * this version.
     */
    public RequestHead addTo(RequestHead request) {
        return request.withFields(
                request.fields().toBuilder()
                        .add(PeerRequestInfo.NAME, "has=\"" + text + "\"")
                        .build());
    }
}
