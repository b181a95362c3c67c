package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.SharedCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/**
 * Checks that requests with the same cache key look the same to the origin. The origin echoes the
 * request headers that are listed in Vary, and confirms every revalidation. If two requests that
 * look different to the origin shared a response on either node, the second would receive the
 * headers of the first.
 */
class EqualRequestsProperties {
    private static final List<String> VARY =
            List.of(
                    "Origin",
                    "HX-Request",
                    "Accept-Language",
                    "Accept-Encoding",
                    "Cookie",
                    "Range",
                    "Content-Type",
                    "X_Flag");

    private static final AtomicInteger NEXT = new AtomicInteger();
    private static final FakeOrigin ORIGIN =
            FakeOrigin.start(FakeOrigin.each((request, with) -> with.send(answer(request))));
    private static final List<EdgeRig> EDGES = new ArrayList<>();

    /** How a stored response is reused. */
    enum Reuse {
        FRESH("max-age=600"),
        VALIDATED("max-age=1\r\nAge: 1"),
        REFRESHED("max-age=1, stale-while-revalidate=600\r\nAge: 1");

        private final String cacheControl;

        Reuse(String cacheControl) {
            this.cacheControl = cacheControl;
        }
    }

    /** The field lines of a request, and the node that gets it. */
    record Visit(List<String> lines, int edge) {}

    @BeforeContainer
    static void start() throws IOException {
        SharedCatalog catalog = new SharedCatalog();
        List<PeerSet.Peer> peers = new ArrayList<>();
        for (int member : List.of(1, 2)) {
            EDGES.add(
                    EdgeRig.start(
                            Files.createTempDirectory("equal-requests"),
                            EdgeRig.routes(ORIGIN.address()),
                            Limits.DEFAULTS,
                            EdgeRig.SLAB_BYTES,
                            edge -> new FakeCluster(edge::apply),
                            cluster -> catalog.of(member, cluster)));
            peers.add(
                    new PeerSet.Peer(member, EDGES.getLast().peerAddress(), PeerSet.Place.DEFAULT));
        }
        for (int member : List.of(1, 2)) {
            EDGES.get(member - 1).edge().replacePeers(PeerSets.of(member, peers));
        }
    }

    @AfterContainer
    static void stop() throws IOException {
        for (EdgeRig edge : EDGES) {
            edge.close();
        }
        ORIGIN.close();
    }

    private static String answer(Conversation.Request request) {
        Reuse reuse = Reuse.valueOf(request.target().split("/", -1)[1]);
        String fields =
                "ETag: \"1\"\r\nCache-Control: "
                        + reuse.cacheControl
                        + "\r\nVary: "
                        + String.join(", ", VARY);
        if (request.field("If-None-Match") != null) {
            return "HTTP/1.1 304 Not Modified\r\n" + fields + "\r\n\r\n";
        }
        String body =
                VARY.stream()
                        .map(name -> name + values(request, name))
                        .collect(Collectors.joining());
        return FakeOrigin.lines(
                "HTTP/1.1 200 OK", fields, "Content-Length: " + body.length(), "", body);
    }

    private static List<String> values(Conversation.Request request, String name) {
        return request.fields().stream()
                .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    /** Generates two requests that have the same list in a header but format it differently. */
    @Provide
    Arbitrary<List<Visit>> twoSpellings() {
        Arbitrary<List<String>> elements =
                Arbitraries.of("gzip", "br", "true", "a=1", "https://a.example", "x".repeat(300))
                        .list()
                        .ofMinSize(1)
                        .ofMaxSize(2);
        return Combinators.combine(Arbitraries.of(VARY), elements)
                .flatAs((name, list) -> spellings(name, list).list().ofSize(2));
    }

    private static Arbitrary<Visit> spellings(String name, List<String> elements) {
        String newLine = "\n" + name.toLowerCase(Locale.ROOT) + ": ";
        return Combinators.combine(
                        Arbitraries.of(", ", ",", " ,\t", ",,", "; ", newLine),
                        Arbitraries.of("", "", ",", newLine),
                        Arbitraries.of(false, false, true),
                        Arbitraries.of(0, 1))
                .as((separator, end, isUpperCase, edge) -> {
                    String text = name + ": " + String.join(separator, elements) + end;
                    return new Visit(
                            (isUpperCase ? text.toUpperCase(Locale.ROOT) : text).lines().toList(),
                            edge);
                });
    }

    @Property(tries = 40)
    void aClientGetsTheResponseToItsOwnRequest(
            @ForAll("twoSpellings") List<Visit> visits, @ForAll Reuse reuse) throws IOException {
        String path = "/" + reuse + "/" + NEXT.getAndIncrement();
        // The first request for a URL may be forwarded unchanged, even with a Range header.
        body(visits.getLast(), path + "/alone");
        String alone = body(visits.getLast(), path + "/alone");
        body(visits.getFirst(), path);
        body(visits.getFirst(), path);
        assertEquals(alone, body(visits.getLast(), path));
    }

    private static String body(Visit visit, String path) throws IOException {
        String[] lines = visit.lines().toArray(String[]::new);
        String response = EDGES.get(visit.edge()).ask("GET", "shop.example", path, lines);
        assertEquals("HTTP/1.1 200", response.substring(0, 12), response);
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }
}
