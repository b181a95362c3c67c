package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.model.config.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request that the node sends in its own name. It carries nothing of a visitor except the headers
 * that select the variant, so its answer is what the origin gives to anyone on the internet.
 *
 * @param varied the request headers on which the response is expected to vary, in lower case
 */
public record OwnRequest(Purpose purpose, List<String> varied) {
    /** Some firewalls reject requests without a User-Agent header. */
    private static final String USER_AGENT = "Mozilla/5.0 (compatible; NeuroCache)";

    public OwnRequest {
        varied = List.copyOf(varied);
    }

    /** Returns the request to send in place of a visitor's request on the given route. */
    public RequestHead replacing(RequestHead visitors, Route route) {
        Fields.Builder own =
                Fields.builder()
                        .add("User-Agent", USER_AGENT)
                        .add(
                                "Accept",
                                StaticFiles.hasExtension(visitors.target())
                                        ? "*/*"
                                        : "text/html,*/*");
        List<String> kept = new ArrayList<>(varied);
        kept.addAll(route.selectingHeaders());
        kept.add("Accept-Encoding");
        kept.forEach(own::remove);
        return visitors.withFields(
                own.addAll(visitors.fields().without(line -> !Tokens.isAmong(line.name(), kept)))
                        .build());
    }

    /** Encodes this request as dictionary members for the {@code NeuroCache-Peer} header. */
    public String toPeer() {
        return "own=\"" + purpose + "\", varied=\"" + String.join(",", varied) + "\"";
    }

    /**
     * Decodes the result of {@link #toPeer}, or returns null if the peer has passed on a visitor's
     * request.
     */
    public static @Nullable OwnRequest ofPeer(Fields request) {
        Map<String, StructuredDictionary.Item> members =
                StructuredDictionary.of(request, PeerRequestInfo.NAME);
        for (Purpose purpose : Purpose.values()) {
            if (new StringItem(purpose.name()).equals(members.get("own"))
                    && members.get("varied") instanceof StringItem(String names)) {
                return new OwnRequest(purpose, Tokens.list(names));
            }
        }
        return null;
    }
}
