package io.neurocache.edge.client;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FirstLanguage;
import io.neurocache.edge.http.KeyedFields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.model.exchange.Purpose;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request that the node sends in its own name. It carries nothing of a visitor except the headers
 * that select the variant, so its answer is what the origin gives to anyone on the internet.
 *
 * @param varied the request headers on which the response is expected to vary, in lower case
 * @param isForApi whether JSON is expected. The request then does not prefer HTML, because many
 *     APIs would respond with their console.
 */
public record OwnRequest(Purpose purpose, List<String> varied, boolean isForApi) {
    /** Some firewalls reject requests without a User-Agent header. */
    private static final String USER_AGENT = "Mozilla/5.0 (compatible; NeuroCache)";

    /** Checks pose as a browser, because many sites send bots a different page. */
    private static final String BROWSER_USER_AGENT =
            "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko)"
                    + " Chrome/140.0.0.0 Safari/537.36 NeuroCache";

    /**
     * The member of the peer header that marks a request for a crawler. Peers need it because the
     * node's own request hides the visitor's User-Agent. Origins never get that header.
     */
    public static final String CRAWLER = "crawler";

    public OwnRequest {
        varied = List.copyOf(varied);
    }

    /** Creates a request for a page or a file. */
    public OwnRequest(Purpose purpose, List<String> varied) {
        this(purpose, varied, /* isForApi= */ false);
    }

    /**
     * Returns the headers that the node chooses for a request. The address headers are added when
     * the request is sent.
     *
     * @param target the requested path or URL
     * @throws IllegalArgumentException if the purpose is {@link Purpose#VISITOR}
     */
    public static Fields fields(Purpose purpose, String target) {
        Fields.Builder fields = Fields.builder().add("User-Agent", userAgent(purpose));
        if (purpose != Purpose.HEALTH) {
            fields.add("Accept", StaticFiles.hasExtension(target) ? "*/*" : "text/html,*/*");
        }
        if (purpose.isPrefetch()) {
            // Origins and peers recognize prefetches by this header (Fetch Standard, §2.2).
            fields.add("Sec-Purpose", "prefetch");
        }
        if (purpose == Purpose.POLL || purpose == Purpose.RECOGNITION) {
            fields.add(AcceptEncoding.NAME, AcceptEncoding.UNENCODED);
        }
        return fields.build();
    }

    private static String userAgent(Purpose purpose) {
        return switch (purpose) {
            case REPLACEMENT, REVALIDATION, SLICE, POLL, RECOGNITION -> USER_AGENT;
            case PREFETCH, REFRESH, READ_AHEAD -> USER_AGENT;
            case CHECK -> BROWSER_USER_AGENT;
            case HEALTH -> "NeuroCache health check";
            case VISITOR -> throw new IllegalArgumentException("a visitor has its own headers");
        };
    }

    /** Returns the request to send in place of a visitor's request on the given route. */
    public RequestHead replacing(RequestHead visitors, Route route) {
        Fields.Builder own = fields(purpose, visitors.target()).toBuilder();
        if (isForApi) {
            own.set("Accept", "*/*");
        }
        List<String> kept = new ArrayList<>(varied);
        kept.addAll(route.selectingHeaders());
        if (route.hasFileOrigin() && route.staticSite().isOn()) {
            kept.addAll(StaticSite.DESTINATION_HEADERS);
        }
        kept.forEach(own::remove);
        if (isForCrawler(visitors.fields())) {
            own.add(PeerRequestInfo.NAME, CRAWLER);
        }
        Fields selecting =
                visitors.fields()
                        .without(line ->
                                !Tokens.isAmong(line.name(), kept) && !KeyedFields.isKeyed(line));
        if (route.storePolicy().keyFields().sharesByFirstLanguage()
                && !Tokens.isAmong(FirstLanguage.SOURCE, varied)) {
            selecting = FirstLanguage.reduce(selecting);
        }
        return visitors.withFields(
                own.addAll(selecting)
                        .set(AcceptEncoding.NAME, AcceptEncoding.toOrigin(visitors.fields()))
                        .build());
    }

    /** Returns whether a known crawler has sent a request, or the request that it replaces. */
    public static boolean isForCrawler(Fields request) {
        String userAgent = request.first("User-Agent");
        return (userAgent != null && Crawlers.matches(userAgent))
                || StructuredDictionary.of(request, PeerRequestInfo.NAME).containsKey(CRAWLER);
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
