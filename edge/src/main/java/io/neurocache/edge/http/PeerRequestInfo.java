package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.ByteSequenceItem;
import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@code NeuroCache-Peer} field of a request from one edge to another, a Dictionary of
 * Structured Fields: {@code NeuroCache-Peer: member=2, ordered=17, origins=5}. Further members
 * describe the visitor.
 *
 * <p>The server removes the field from requests of others ({@code ExchangeHandler.received}). So
 * wherever there is one, a peer has sent it.
 *
 * @param member the id of the requesting edge
 * @param lastPurgeIndex the log index up to which it has applied purges; the responding edge must
 *     have applied them, too
 * @param routeIdentity that of its route; 0 for none. Responses of other routes are not accepted
 * @param isPage whether the path is one of a site, even if the node itself has such a path
 * @param isForShield whether the receiver is asked as the owner in the shield zone
 * @param key proves that the request comes from an edge of the cluster
 */
public record PeerRequestInfo(
        int member,
        long lastPurgeIndex,
        long routeIdentity,
        boolean isPage,
        boolean isForShield,
        String key) {
    /** The name of the field in requests and responses. */
    public static final String NAME = "NeuroCache-Peer";

    /** Parses the field of a request; null if it is absent or not valid. */
    public static @Nullable PeerRequestInfo of(Fields request) {
        Map<String, StructuredDictionary.Item> members = StructuredDictionary.of(request, NAME);
        if (!(members.get("member") instanceof IntegerItem(long member))
                || !(members.get("ordered") instanceof IntegerItem(long ordered))
                || !(members.get("origins") instanceof IntegerItem(long routeIdentity))
                || member < 1
                || member > Integer.MAX_VALUE
                || ordered < 0) {
            return null;
        }
        return new PeerRequestInfo(
                (int) member,
                ordered,
                routeIdentity,
                StructuredDictionary.TRUE.equals(members.get("page")),
                StructuredDictionary.TRUE.equals(members.get("shield")),
                members.get("key") instanceof ByteSequenceItem(String base64) ? base64 : "");
    }

    public String fieldValue() {
        String field =
                "member=" + member + ", ordered=" + lastPurgeIndex + ", origins=" + routeIdentity;
        return field
                + (isPage ? ", page" : "")
                + (isForShield ? ", shield" : "")
                + ", key=:"
                + key
                + ":";
    }
}
