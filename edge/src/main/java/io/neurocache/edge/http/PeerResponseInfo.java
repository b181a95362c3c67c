package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The {@code NeuroCache-Peer} field of a response from one edge to another: {@code NeuroCache-Peer:
 * member=1, born=17, fetched}. A response without it does not contain the object but an error that
 * says why.
 *
 * @param member the id of the responding edge
 * @param asOfIndex the log index that its edge had applied when it requested the object; {@link
 *     #NOW} if this very request caused the fetch
 * @param isFetched whether this very request has caused one to the origin
 * @param isUpload whether a client uploaded the object, so that no origin has it
 * @param checksum the CRC-32C that the whole body had when it was first stored, also in a 206. If
 *     the body is still arriving, the field is repeated with it in the trailers
 */
public record PeerResponseInfo(
        int member, long asOfIndex, boolean isFetched, boolean isUpload, OptionalInt checksum) {
    /** Represents the current index. */
    public static final long NOW = -1;

    /** Returns the field for a response that an edge passes on from its origin. */
    public static PeerResponseInfo relayedBy(int member) {
        return new PeerResponseInfo(member, NOW, true, false, OptionalInt.empty());
    }

    /** Returns the field for this response when another edge passes it on. */
    public PeerResponseInfo passedOnBy(int other) {
        return new PeerResponseInfo(other, asOfIndex, isFetched, isUpload, checksum);
    }

    /** Parses the field of a response; null if it is absent or not valid. */
    public static @Nullable PeerResponseInfo of(Fields response) {
        Map<String, StructuredDictionary.Item> members =
                StructuredDictionary.of(response, PeerRequestInfo.NAME);
        if (!(members.get("member") instanceof IntegerItem(long member))
                || member < 1
                || member > Integer.MAX_VALUE) {
            return null;
        }
        long asOfIndex = NOW;
        if (members.containsKey("born")) {
            if (!(members.get("born") instanceof IntegerItem(long index)) || index < 0) {
                return null;
            }
            asOfIndex = index;
        }
        return new PeerResponseInfo(
                (int) member,
                asOfIndex,
                StructuredDictionary.TRUE.equals(members.get("fetched")),
                StructuredDictionary.TRUE.equals(members.get("upload")),
                members.get("crc") instanceof IntegerItem(long crc)
                        ? OptionalInt.of((int) crc)
                        : OptionalInt.empty());
    }

    public String fieldValue() {
        return "member="
                + member
                + (asOfIndex == NOW ? "" : ", born=" + asOfIndex)
                + (isFetched ? ", fetched" : "")
                + (isUpload ? ", upload" : "")
                + (checksum.isPresent()
                        ? ", crc=" + Integer.toUnsignedString(checksum.getAsInt())
                        : "");
    }
}
