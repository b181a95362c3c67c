package io.neurocache.neurod.monitoring.events.archive;

import static io.neurocache.neurod.monitoring.events.archive.Nodes.ORIGIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class NotifierTest {
    private static final int UNREACHABLE = 0;

    @TempDir Path folder;
    private Nodes nodes;
    private final Notifier[] notifiers = new Notifier[4];
    private final List<String> posts = new ArrayList<>();
    private final List<JsonNode> bodies = new ArrayList<>();
    private int leader = 1;
    private int status = 200;

    @BeforeEach
    void start() throws IOException {
        nodes = new Nodes(folder, 3);
        for (int id = 1; id <= 3; id++) {
            startNotifier(id);
        }
        nodes.everySecond = id -> notifiers[id].tick(nodes.now, id == leader);
    }

    private void startNotifier(int id) {
        notifiers[id] = new Notifier(nodes.of(id), (_, json) -> receive(id, json));
        notifiers[id].setWebhook(URI.create("https://chat.example/secret"));
    }

    private CompletableFuture<Integer> receive(int from, byte[] json) {
        bodies.add(new ObjectMapper().readTree(new String(json, UTF_8)));
        posts.add("n" + from + " " + bodies.getLast().path("state").asString());
        return status == UNREACHABLE
                ? CompletableFuture.failedFuture(new ConnectException("chat.example/secret"))
                : CompletableFuture.completedFuture(status);
    }

    private void outage(int seconds) {
        nodes.begin(ORIGIN, 1, 1, 2, 3);
        nodes.run(seconds);
        nodes.end(ORIGIN, 1, 2, 3);
    }

    @Test
    void startAndEndArePostedOnceForTheCluster() {
        outage(200);
        assertEquals(List.of("n1 started"), posts);
        nodes.run(200);
        assertEquals(List.of("n1 started", "n1 ended"), posts);
        assertEquals("It fails. Look.", bodies.getFirst().path("text").asString());
        assertEquals("Resolved after 3 min: It fails.", bodies.getLast().path("text").asString());
        assertEquals("[1,2,3]", bodies.getLast().at("/incident/nodes").toString());
    }

    @Test
    void anIncidentWhoseNodeRestartedIsNotCalledResolved() throws Exception {
        nodes.begin(ORIGIN, 1, 3);
        nodes.run(200);
        nodes.end(ORIGIN, 3);
        nodes.start(3);
        nodes.run(200);
        assertEquals(
                "No longer reported after 3 min: It fails.",
                bodies.getLast().path("text").asString());
    }

    @Test
    void aQuotedUrlMentionsNobodyInAChat() {
        nodes.text = "/<!channel>/@everyone/[help](//a.example) fails.";
        outage(200);
        assertEquals(
                "/‹!channel>/@\u200Beveryone/[help] (//a.example) fails. Look.",
                bodies.getFirst().path("text").asString());
        assertEquals(nodes.text, bodies.getFirst().at("/incident/text").asString());
    }

    @Test
    void eachShortIncidentIsPostedButAFlappingOneOnlyOnce() {
        for (int i = 0; i < 5; i++) {
            outage(2);
            nodes.run(6);
        }
        nodes.run(6);
        outage(2);
        nodes.run(60);
        assertEquals(List.of("n1 started", "n1 ended", "n1 started", "n1 ended"), posts);
    }

    @Test
    void aNewLeaderOrProcessRepeatsNothing() throws IOException {
        nodes.begin(ORIGIN, 1, 1, 2, 3);
        nodes.run(30);
        nodes.kill(1);
        leader = 2;
        nodes.run(200);
        nodes.end(ORIGIN, 2, 3);
        nodes.run(30);
        nodes.start(2);
        startNotifier(2);
        nodes.run(60);
        assertEquals(List.of("n1 started", "n2 ended"), posts);
    }

    @Test
    void aNewNodeDoesNotRepeatThePostsOfANodeThatItNeverMet() throws IOException {
        nodes.kill(3);
        nodes.begin(ORIGIN, 1, 1, 2);
        nodes.run(30);
        nodes.end(ORIGIN, 1, 2);
        nodes.run(60);
        nodes.kill(1);
        nodes.start(3);
        startNotifier(3);
        leader = 3;
        nodes.run(60);
        assertEquals(List.of("n1 started", "n1 ended"), posts);
    }

    @Test
    void interimNotifierPostsNothingDuringAnElection() {
        leader = 0;
        outage(30);
        leader = 3;
        nodes.run(Notifier.BACKOFF_SECONDS);
        assertEquals(List.of(), posts);
    }

    @Test
    void retriesAFailedPostInOrder() {
        status = 503;
        outage(25);
        assertEquals(List.of("n1 started", "n1 started"), posts);
        status = 204;
        nodes.run(60);
        assertEquals(List.of("n1 started", "n1 started", "n1 started", "n1 ended"), posts);
    }

    @Test
    void recordsExhaustedRetriesWithoutTheUrl() throws Exception {
        status = UNREACHABLE;
        outage(600);
        assertEquals(Notifier.MAX_ATTEMPTS, posts.size());
        assertEquals(
                "Could not post to the notify URL: ConnectException",
                nodes.find(2, "kinds=config").getFirst().text());
        assertThat(nodes.find(2, "").toString()).doesNotContain("secret");
    }

    @Test
    void aNewWebhookGetsNoOldIncidentsAndNoDeployments() {
        notifiers[1].setWebhook(null);
        outage(30);
        nodes.run(30);
        nodes.now += 3_600_000;
        startNotifier(1);
        nodes.of(1).add(EventArchive.Kind.DEPLOY, "Deployed", "");
        nodes.run(60);
        assertEquals(List.of(), posts);
    }
}
