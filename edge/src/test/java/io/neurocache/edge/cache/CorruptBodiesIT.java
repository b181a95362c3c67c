package io.neurocache.edge.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.server.limits.ServerCounters;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.LocalCatalog;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Rules;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens when an object is corrupted in the slab of the node that fetched it. */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag("long")
@ParameterizedClass
@EnumSource(PeerTransport.class)
class CorruptBodiesIT {
    private static final String MARK = "the start of the body;";
    private static final int LARGE = 1 << 20;

    @TempDir Path folder;

    @Parameter PeerTransport transport = PeerTransport.HTTP3;
    private final CompletableFuture<Void> rest = new CompletableFuture<>();
    private volatile String body;
    private volatile String field = "Content-Type: image/png";
    private FakeOrigin origin;
    private EdgeRig holder;
    private EdgeRig other;
    private String path;

    @BeforeEach
    void start() throws Exception {
        origin = FakeOrigin.start(FakeOrigin.each((_, with) -> respond(with)));
        holder = startEdge("holder");
        other = startEdge("other");
        List<PeerSet.Peer> peers =
                List.of(
                        new PeerSet.Peer(1, holder.peerAddress(), PeerSet.Place.DEFAULT),
                        new PeerSet.Peer(2, other.peerAddress(), PeerSet.Place.DEFAULT));
        PeerSet ofHolder = PeerSets.of(1, peers);
        holder.edge().replacePeers(ofHolder);
        other.edge().replacePeers(PeerSets.of(2, peers));
        path =
                "/cache/"
                        + IntStream.range(0, 100)
                                .mapToObj(i -> "k" + i)
                                .filter(key -> ofHolder.ahead(key, _ -> true).isEmpty())
                                .findFirst()
                                .orElseThrow();
    }

    private EdgeRig startEdge(String name) throws IOException {
        Rule rule =
                Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.COMPRESS, true);
        return EdgeRig.startPeer(
                transport,
                Files.createDirectories(folder.resolve(name)),
                new Routes(List.of(rule)),
                Limits.DEFAULTS,
                16 << 20,
                LocalCatalog::new);
    }

    @AfterEach
    void stop() throws Exception {
        rest.complete(null);
        other.close();
        holder.close();
        origin.close();
    }

    private void respond(Conversation with) throws IOException {
        int half = body.length() / 2;
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Cache-Control: max-age=600",
                        field,
                        "Content-Length: " + body.length(),
                        "",
                        body.substring(0, half)));
        rest.join();
        with.send(body.substring(half));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Type: image/png",
                "Vary: Accept-Language",
                "Content-Type: text/html"
            })
    void shortCorruptBodyIsRefetchedFromTheOrigin(String sent) throws Exception {
        field = sent;
        store(2000);
        damage();

        assertEquals(body, other.get(path).body());
        assertEquals(1, counters(other).peerMismatches.sum());
    }

    @Test
    void aCompressedObjectKeepsItsFirstChecksum() throws Exception {
        field = "Content-Type: text/html";
        store(2000);

        assertEquals(body, other.get(path).body());
        assertEquals(1, origin.requests().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longCorruptBodyIsAbortedAndNotStored(boolean isSecondRequest) throws Exception {
        store(LARGE);
        if (isSecondRequest) {
            assertEquals(body, other.get(path).body());
        }
        damage();

        assertThrows(IOException.class, () -> other.get(path));
        assertEquals(1, counters(other).peerMismatches.sum());
        assertEquals(0, counters(other).stored.sum());
    }

    @Test
    void streamingBodySendsItsChecksumInTrailers() throws Exception {
        body = MARK + "a".repeat(LARGE);
        ServerCounters sent = holder.edge().serverCounters();
        var first = request(holder);
        Await.until(() -> sent.bodyBytesSent.sum() > 100, () -> "no body");
        damage();
        var second = request(other);
        // The first client can only have received the half of the body that the origin has sent.
        Await.until(() -> sent.bodyBytesSent.sum() > body.length() / 2 + 100, () -> "no peer");

        rest.complete(null);

        assertThrows(ExecutionException.class, second::get);
        assertEquals(200, first.get().statusCode());
        assertEquals(1, counters(other).peerMismatches.sum());
        assertEquals(0, counters(other).stored.sum());
    }

    @Test
    void longBodyTornBeforeStartupNeverCompletes() throws Exception {
        store(LARGE);
        holder.close();
        damage();
        holder = startEdge("holder");

        assertEquals(-1, holder.ask("GET", "localhost", path).indexOf("Xhe start"));
        assertEquals(body, holder.get(path).body());
    }

    private void store(int length) throws Exception {
        body = MARK + "a".repeat(length);
        rest.complete(null);
        assertEquals(body, holder.get(path).body());
        if (field.contains("text/")) {
            Await.until(() -> counters(holder).compressed.sum() == 1, () -> "not compressed");
        }
    }

    private CompletableFuture<HttpResponse<Void>> request(EdgeRig rig) {
        return rig.client()
                .sendAsync(
                        HttpRequest.newBuilder(rig.uri(path)).build(),
                        HttpResponse.BodyHandlers.discarding());
    }

    /** Changes every copy, because freed slots may contain older ones. */
    private void damage() throws IOException {
        Path slab = folder.resolve("holder/slab");
        String all = Files.readString(slab, ISO_8859_1);
        assertThat(all).contains(MARK);
        try (FileChannel file = FileChannel.open(slab, StandardOpenOption.WRITE)) {
            for (int at = all.indexOf(MARK); at >= 0; at = all.indexOf(MARK, at + 1)) {
                file.write(ByteBuffer.wrap(new byte[] {'X'}), at);
            }
        }
    }

    private static EdgeCounters counters(EdgeRig rig) {
        return rig.edge().counters();
    }
}
