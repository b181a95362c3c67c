package io.neurocache.edge.http;

import io.neurocache.edge.http.StructuredDictionary.ByteSequenceItem;
import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of the {@code NeuroCache-Peer} header in a request from one node to another. The
 * header is a Structured Fields dictionary, such as {@code member=2, ordered=17, origins=5}. Other
 * dictionary members describe the original client.
 *
 * <p>{@code ExchangeHandler.received} strips this header from requests that do not come from a
 * peer, so later code can trust it.
 *
 * @param member the ID of the requesting node
 * @param lastPurgeIndex the log index of the last purge that the requesting node has applied. The
 *     responding node must apply the same purges before it responds.
 * @param routeHash the settings hash of the requesting node's route, or 0 if it has no route. Only
 *     responses for the same route are acceptable.
 * @param isPage whether the path belongs to a proxied site, even if the responding node has an
 *     endpoint at the same path
 * @param isForShield whether the receiver is being asked as the cache key's owner in the shield
 *     zone (the zone that contacts the origin on behalf of all other zones)
 * @param sitePort the port in the page's URL if the cluster serves sites on that port, or else 0.
 *     The receiver must include this port in its purges.
 * @param key a secret proving that the request comes from a node in this cluster
 */
public record PeerRequestInfo(
        int member,
        long lastPurgeIndex,
        long routeHash,
        boolean isPage,
        boolean isForShield,
        int sitePort,
        String key) {
    /** The header name, which is used in both requests and responses. */
    public static final String NAME = "NeuroCache-Peer";

    private static final int MAX_PORT = 65_535;

    /** Parses the header from a request, or returns null if it is missing or invalid. */
    public static @Nullable PeerRequestInfo of(Fields request) {
        Map<String, StructuredDictionary.Item> members = StructuredDictionary.of(request, NAME);
        if (!(members.get("member") instanceof IntegerItem(long member))
                || !(members.get("ordered") instanceof IntegerItem(long ordered))
                || !(members.get("origins") instanceof IntegerItem(long routeHash))
                || member < 1
                || member > Integer.MAX_VALUE
                || ordered < 0) {
            return null;
        }
        return new PeerRequestInfo(
                (int) member,
                ordered,
                routeHash,
                StructuredDictionary.TRUE.equals(members.get("page")),
                StructuredDictionary.TRUE.equals(members.get("shield")),
                members.get("site-port") instanceof IntegerItem(long port)
                        ? Math.clamp(port, 0, MAX_PORT)
                        : 0,
                members.get("key") instanceof ByteSequenceItem(String base64) ? base64 : "");
    }

    public String fieldValue() {
        String field =
                "member=" + member + ", ordered=" + lastPurgeIndex + ", origins=" + routeHash;
        return field
                + (isPage ? ", page" : "")
                + (isForShield ? ", shield" : "")
                + (sitePort == 0 ? "" : ", site-port=" + sitePort)
                + ", key=:"
                + key
                + ":";
    }
}
