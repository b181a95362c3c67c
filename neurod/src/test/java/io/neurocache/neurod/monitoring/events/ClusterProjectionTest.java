package io.neurocache.neurod.monitoring.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.Rules;
import io.neurocache.neurod.common.json.JsonReader;
import io.neurocache.neurod.monitoring.events.journal.Event;
import io.neurocache.neurod.monitoring.events.journal.EventText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterProjectionTest {
    private final WireSchema schema = WireSchema.read();
    private final ClusterProjection projection = new ClusterProjection(1, "0.1.0", () -> 3);

    @BeforeEach
    void setMembers() {
        projection.members =
                List.of(
                        member(1, Reply.MemberKind.VOTER),
                        member(2, Reply.MemberKind.VOTER),
                        member(3, Reply.MemberKind.LEARNER));
    }

    private static Reply.Member member(int id, Reply.MemberKind kind) {
        return new Reply.Member(id, "h" + id + ":7000", "h" + id + ":8080", kind, false);
    }

    private long number = 70;

    private void apply(int node, String type, String members) throws IOException {
        projection.apply(
                new Event(1, node, node == 1 ? 0 : number++, EventText.body(type, members)));
    }

    /** Returns the snapshot after validating it against the schema. */
    private Map<String, Object> snapshot(ClusterProjection of) throws IOException {
        String members = EventText.members(of.snapshot(5, 9));
        schema.accept("snapshot", members);
        return JsonReader.object("{" + members + "}");
    }

    private Map<String, Object> view(int node) throws IOException {
        return view(projection, node);
    }

    private Map<String, Object> view(ClusterProjection of, int node) throws IOException {
        return JsonReader.objects(snapshot(of), "nodes").stream()
                .filter(each -> JsonReader.number(each, "id", 0) == node)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void knowsOnlyTheMembersAtFirst() throws IOException {
        Map<String, Object> now = snapshot(projection);
        assertEquals(5L, now.get("oldest"));
        assertEquals(9L, now.get("newest"));
        assertEquals(3L, now.get("since"));
        assertEquals("0.1.0", now.get("version"));
        assertEquals(3, JsonReader.objects(now, "nodes").size());
        assertEquals("unknown", view(2).get("role"));
        assertNull(view(2).get("up"));
        assertEquals(true, view(1).get("up"));
        assertEquals("h3:7000", view(3).get("raft"));
        assertEquals("learner", view(3).get("kind"));
    }

    @Test
    void includesTheLocalNodeEvenIfItIsNotAMember() throws IOException {
        ClusterProjection alone = new ClusterProjection(4, "0.1.0", () -> 3);
        assertEquals(true, view(alone, 4).get("up"));
        alone.members = List.of(member(1, Reply.MemberKind.VOTER));
        assertEquals(2, JsonReader.objects(snapshot(alone), "nodes").size());
    }

    @Test
    void buildsTheStateFromEvents() throws IOException {
        apply(2, "leader", "\"id\":2,\"term\":7");
        apply(1, "leader", "\"id\":2,\"term\":7");
        apply(2, "commit", "\"index\":9,\"applied\":8,\"term\":7,\"role\":\"leader\"");
        apply(2, "policy", "\"name\":\"ppo\",\"action\":\"lru\",\"fallback\":true");
        apply(2, "stats", "\"stats\":{\"a\":[1,{\"b\":null}]}");
        apply(2, "node-down", "\"id\":3,\"reason\":\"no message for 2 s\"");

        assertEquals(2L, snapshot(projection).get("leader"));
        assertEquals(7L, snapshot(projection).get("term"));
        Map<String, Object> two = view(2);
        assertEquals("leader", two.get("role"));
        assertEquals(9L, two.get("commit"));
        assertEquals(8L, two.get("applied"));
        assertEquals("lru", two.get("action"));
        assertEquals(List.of(3L), two.get("misses"));

        assertThat(text(projection)).contains("\"stats\":{\"a\":[1,{\"b\":null}]}");

        apply(2, "node-up", "\"id\":3,\"addr\":\"\",\"version\":\"\"");
        assertEquals(List.of(), view(2).get("misses"));
    }

    @Test
    void keepsTheElectionTimeoutOnceReported() throws IOException {
        apply(2, "leader", "\"id\":2,\"term\":7");
        assertNull(view(2).get("election_ms"));
        apply(2, "leader", "\"id\":1,\"term\":8,\"election_ms\":500");
        apply(2, "leader", "\"id\":0,\"term\":8");
        assertEquals(500L, view(2).get("election_ms"));
    }

    @Test
    void onlyTheLocalNodesEventsDecideWhetherANodeIsUp() throws IOException {
        apply(2, "node-down", "\"id\":3,\"reason\":\"x\"");
        assertNull(view(3).get("up"));
        apply(1, "node-up", "\"id\":3,\"addr\":\"\",\"version\":\"0.2.0\"");
        assertEquals(true, view(3).get("up"));
        apply(1, "node-down", "\"id\":3,\"reason\":\"x\"");
        assertEquals(false, view(3).get("up"));
        assertEquals("0.2.0", view(3).get("version"));
        assertEquals(List.of(3L), view(1).get("misses"));
    }

    @Test
    void mergesRangesOfTheSlabMap() throws IOException {
        apply(2, "slab", "\"cells\":4,\"base\":0,\"occ\":[1,2,3,4],\"cls\":[64,64,0,-1]");
        apply(2, "slab", "\"cells\":4,\"base\":1,\"occ\":[9,8],\"cls\":[128,128]");
        String expected = "\"slab\":{\"cells\":4,\"occ\":[1,9,8,4],\"cls\":[64,128,128,-1]}";
        assertThat(text(projection)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "slab|\"cells\":4,\"base\":3,\"occ\":[1,2],\"cls\":[1,1]",
                "slab|\"cells\":4,\"base\":-1,\"occ\":[1,2],\"cls\":[1,1]",
                "slab|\"cells\":4,\"base\":2147483647,\"occ\":[1,2],\"cls\":[1,1]",
                "slab|\"cells\":4,\"base\":0,\"occ\":[1,2],\"cls\":[1]",
                "slab|\"cells\":999999999,\"base\":0,\"occ\":[1],\"cls\":[1]",
                "slab|\"cells\":0,\"base\":0,\"occ\":[],\"cls\":[]",
                "slab|\"cells\":2,\"base\":0,\"occ\":[99999999999],\"cls\":[1]",
                "stats|\"x\":1",
                "stats|\"a\":1,\"b\":[2,3]",
                "stats|\"stats\":7",
                "stats|\"stats\":null",
                "stats|",
                "leader|\"id\":\"me\"",
                "node-down|",
            })
    void aMalformedEventNeverReachesTheProjection(String type, String members) {
        assertThrows(
                IllegalArgumentException.class,
                () -> apply(2, type, members == null ? "" : members));
    }

    private static String text(ClusterProjection of) {
        return EventText.members(of.snapshot(1, 2));
    }

    @Test
    void includesRoutesWithHostAndOrigins() throws IOException {
        OriginAddress one = OriginAddress.parse("http://127.0.0.1:9000");
        projection.routes = new Routes(List.of(Rules.of(Glob.of("img/**"), List.of(one))));
        assertEquals(
                List.of(
                        Map.of(
                                "pattern",
                                "img/**",
                                "host",
                                "",
                                "origins",
                                List.of(one.toString()))),
                snapshot(projection).get("origins"));
    }
}
