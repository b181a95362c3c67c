package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the {@code NeuroCache-Peer} header in a response from one node to another, such
 * as {@code member=1, born=17, fetched}. A peer response without this header is an error message
 * rather than the requested object.
 *
 * @param member the ID of the responding node
 * @param asOfIndex the log index that had been applied when the object was fetched, or {@link #NOW}
 *     if the current request triggered the fetch
 * @param isFetched whether the current request caused a request to the origin
 * @param isUpload whether the object was uploaded by a client and therefore has no origin
 * @param checksum the CRC-32C that was computed when the body was first stored. It covers the whole
 *     body, even if this response is a 206. If the body is still arriving, the checksum is sent in
 *     a trailer of the same name.
 * @param isPersonal whether the headers come from a 304 that applies only to the current request.
 *     Such a response has not passed the sharing rules, although its body comes from the cache.
 */
public record PeerResponseInfo(
        int member,
        long asOfIndex,
        boolean isFetched,
        boolean isUpload,
        OptionalInt checksum,
        boolean isPersonal) {
    /** The {@code asOfIndex} of an object that was fetched for the current request. */
    public static final long NOW = -1;

    /**
     * Returns the header contents for a response that the given node forwards directly from the
     * origin.
     */
    public static PeerResponseInfo relayedBy(int member) {
        return new PeerResponseInfo(member, NOW, true, false, OptionalInt.empty(), false);
    }

    /**
     * Returns a copy that names the given node as the sender, for use when that node forwards the
     * response.
     */
    public PeerResponseInfo passedOnBy(int other) {
        return new PeerResponseInfo(other, asOfIndex, isFetched, isUpload, checksum, isPersonal);
    }

    /** Parses the header from a response, or returns null if it is missing or invalid. */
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
                        : OptionalInt.empty(),
                StructuredDictionary.TRUE.equals(members.get("personal")));
    }

    public String fieldValue() {
        return "member="
                + member
                + (asOfIndex == NOW ? "" : ", born=" + asOfIndex)
                + (isFetched ? ", fetched" : "")
                + (isUpload ? ", upload" : "")
                + (isPersonal ? ", personal" : "")
                + (checksum.isPresent()
                        ? ", crc=" + Integer.toUnsignedString(checksum.getAsInt())
                        : "");
    }
}
