package io.neurocache.neurod.monitoring.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates nodes that replicate their events over an unreliable network. */
class PeerEventSyncTest {
    private static final long TICK_NANOS = 50_000_000L;
    private static final long SECOND_NANOS = 1_000_000_000L;

    @TempDir Path folder;

    /** Several nodes with their network and clock. A seed determines the whole run. */
    private final class World {
        private final SplittableRandom random;
        private final List<SimNode> nodes;
        private final List<Packet> packets = new ArrayList<>();
        private final Set<Integer> disconnected = new HashSet<>();
        private long now = 1;
        private boolean hasFaults;
        private boolean isBusy;
        private int published;
        private final long[] bytesTo = new long[4];

        private record Packet(int from, int to, ByteString body, long dueNanos) {}

        World(int count, long seed) {
            random = new SplittableRandom(seed);
            List<Reply.Member> members =
                    IntStream.rangeClosed(1, count).mapToObj(World::member).toList();
            nodes =
                    IntStream.rangeClosed(1, count)
                            .mapToObj(id -> new SimNode(id, members, this::send, folder))
                            .toList();
        }

        static Reply.Member member(int id) {
            return new Reply.Member(
                    id, "10.0.0." + id + ":7000", "", Reply.MemberKind.VOTER, false);
        }

        SimNode node(int id) {
            return nodes.get(id - 1);
        }

        private void send(int from, int to, ByteString body) {
            bytesTo[to] += body.length();
            int copies = 1;
            if (hasFaults) {
                copies = random.nextInt(10) < 2 ? 0 : random.nextInt(10) < 2 ? 2 : 1;
            }
            for (int i = 0; i < copies; i++) {
                long maxMillis = !hasFaults ? 1 : random.nextInt(10) == 0 ? 4_000 : 400;
                long delay = random.nextLong(maxMillis) * 1_000_000;
                packets.add(new Packet(from, to, body, now + delay));
            }
        }

        private void deliver() {
            List<Packet> due = packets.stream().filter(each -> each.dueNanos <= now).toList();
            packets.removeAll(due);
            for (Packet each : due) {
                if (!disconnected.contains(each.from) && !disconnected.contains(each.to)) {
                    node(each.to).received(each.from, each.body);
                }
            }
        }

        private void injectFault() {
            int id = 1 + random.nextInt(nodes.size());
            switch (random.nextInt(60)) {
                case 0 -> disconnected.add(id);
                case 1, 2 -> disconnected.remove(id);
                case 3, 4, 5 ->
                        node(id).archive.add(EventArchive.Kind.DEPLOY, "" + published++, "");
                default -> {
                    // No fault.
                }
            }
        }

        void run(double seconds) {
            long end = now + (long) (seconds * SECOND_NANOS);
            while (now < end) {
                now += TICK_NANOS;
                if (hasFaults) {
                    injectFault();
                }
                deliver();
                for (SimNode node : nodes) {
                    if (isBusy && random.nextInt(3) == 0) {
                        node.publish(new EventBody.Annotation("" + published++));
                    }
                    node.tick(now);
                }
            }
        }

        void runWithFaults(double seconds) {
            hasFaults = true;
            run(seconds);
            hasFaults = false;
            disconnected.clear();
        }
    }

    @SeededTest
    void deliversEveryEventOnceInOrderAfterRecovery(Seeds seeds) {
        seeds.forEach(TestSize.of(4, 40), this::checkEventsAfterFaults);
    }

    private void checkEventsAfterFaults(long seed) {
        World world = new World(3, seed);
        world.isBusy = true;
        world.run(3);
        Map<String, Long> firsts = new HashMap<>();
        forEachPair(
                world,
                (one, other) -> {
                    assertFalse(one.idsOf(other.id).isEmpty(), "no events over a good network");
                    firsts.put(one.id + "<" + other.id, one.idsOf(other.id).getFirst());
                });

        world.runWithFaults(60);
        world.isBusy = false;
        world.run(15);

        forEachPair(
                world,
                (one, other) -> {
                    long first = firsts.getOrDefault(one.id + "<" + other.id, 0L);
                    List<Long> expected =
                            other.ownIds().stream().filter(id -> id >= first).toList();
                    assertTrue(expected.size() > 200, "too few events");
                    assertEquals(
                            expected,
                            one.idsOf(other.id),
                            () -> "seed " + seed + ": n" + one.id + " of n" + other.id);
                    assertEquals(other.archived(), one.archived());
                });
        assertTrue(world.node(1).archived().size() > 30, "too few reports");
    }

    private interface Pair {
        void accept(SimNode one, SimNode other);
    }

    private static void forEachPair(World world, Pair pair) {
        for (SimNode one : world.nodes) {
            for (SimNode other : world.nodes) {
                if (one != other) {
                    pair.accept(one, other);
                }
            }
        }
    }

    // ---- Events about traffic.

    /**
     * Returns the number of bytes that n1, n2 and n3 receive while n1 reports cache fills for ten
     * seconds.
     */
    private static List<Long> bytesWhileFilling(World world, int perSecond) {
        Arrays.fill(world.bytesTo, 0);
        for (int second = 0; second < 10; second++) {
            for (int i = 0; i < perSecond; i++) {
                world.node(1).publish(new EventBody.Fill("/" + i, "origin", 1, 1, 0, 1));
            }
            world.run(1);
        }
        return Arrays.stream(world.bytesTo).skip(1).boxed().toList();
    }

    @Test
    void sendsFillEventsOnlyToWatchedNodes() {
        World world = new World(3, 1);
        world.run(3);
        List<Long> idle = bytesWhileFilling(world, 0);
        assertEquals(idle, bytesWhileFilling(world, 50));

        int known = world.node(2).idsOf(1).size();
        world.node(2).isWatched = true;
        world.run(2);
        idle = bytesWhileFilling(world, 0);
        assertEquals(idle.getLast(), bytesWhileFilling(world, 50).getLast());
        world.run(1);
        assertEquals(known + 500, world.node(2).idsOf(1).size());
    }

    @Test
    void detectsNewlyWatchedAndReturningPeers() {
        World world = new World(2, 1);
        world.run(3);
        assertEquals(0, world.node(1).newWatchers);
        world.node(2).isWatched = true;
        world.run(3);
        assertEquals(1, world.node(1).newWatchers);
        world.disconnected.add(2);
        world.run(3);
        world.disconnected.clear();
        world.run(3);
        assertEquals(2, world.node(1).newWatchers);
        assertEquals(0, world.node(2).newWatchers);
    }

    // ---- Which nodes are up.

    @Test
    void publishesAReachableNodeOnce() {
        World world = new World(2, 1);
        world.run(30);
        assertEquals(1, world.node(1).published().size());
        assertEquals(
                new EventBody.NodeUp(2, "10.0.0.2:7000", "v2"),
                world.node(1).published().getFirst().body());
    }

    @Test
    void aNodeIsDownAfterTwoSecondsWithoutAMessage() {
        World world = new World(3, 1);
        world.run(5);
        world.disconnected.add(3);
        world.run(1.4);
        assertEquals(List.of(), world.node(1).published("node-down"));
        world.run(1.2);
        assertEquals(1, world.node(1).published("node-down").size());
        assertEquals(
                new EventBody.NodeDown(3, "no message for 2 s"),
                world.node(1).published("node-down").getFirst().body());
        assertEquals(2, world.node(3).published("node-down").size());
        world.run(30);
        assertEquals(1, world.node(1).published("node-down").size());

        world.disconnected.clear();
        world.run(2);
        assertEquals(3, world.node(1).published("node-up").size());
        assertEquals(
                new EventBody.NodeUp(3, "10.0.0.3:7000", "v3"),
                world.node(1).published("node-up").getLast().body());
    }

    @Test
    void aNodeThatWasNeverReachableIsDown() {
        World world = new World(2, 1);
        world.disconnected.add(2);
        world.run(1.8);
        assertEquals(List.of(), world.node(1).published());
        world.run(1);
        assertEquals(1, world.node(1).published("node-down").size());
    }

    @Test
    void ignoresARemovedMember() {
        World world = new World(2, 1);
        world.run(2);
        world.nodes.forEach(node -> node.members(List.of(World.member(1))));
        world.run(10);
        assertEquals(List.of(), world.node(1).published("node-down"));
        assertTrue(
                world.packets.stream().noneMatch(each -> each.from() == 1), "still sends requests");
    }

    // ---- Messages from other nodes.

    /** One real node, and its peer n2 played by the test. */
    private final class SingleNode {
        final List<String> sent = new ArrayList<>();
        final SimNode node =
                new SimNode(
                        1,
                        List.of(World.member(1), World.member(2)),
                        (_, _, body) -> sent.add(text(body)),
                        folder);
        long now = 1;

        SingleNode() {
            tick();
            receive("{\"behind\":-1,\"reached\":40,\"lines\":[]}");
        }

        private static String text(ByteString body) {
            return new String(body.array(), UTF_8);
        }

        void tick() {
            now += TICK_NANOS;
            node.tick(now);
        }

        /** Returns the next poll. */
        String poll() {
            int before = sent.size();
            while (sent.size() == before) {
                tick();
            }
            return sent.getLast();
        }

        /** Polls as n2, and returns the reply. */
        String replyTo(long after) {
            receive("{\"after\":" + after + ",\"version\":\"x\"}");
            return sent.stream().filter(each -> each.startsWith("{\"behind\"")).toList().getLast();
        }

        void receive(String body) {
            node.received(2, ByteString.utf8(body));
            tick();
        }

        void reply(long behind, long reached, String... lines) {
            receive(
                    text(
                            ByteString.wrap(
                                    JsonRecords.bytes(
                                            new PeerEventSync.Batch(
                                                    behind, reached, List.of(lines), List.of())))));
        }

        static String line(long id) {
            return "{\"seq\":"
                    + id
                    + ",\"type\":\"vote\",\"t\":1,\"node\":2,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1}";
        }

        void assertIds(Long... ids) {
            assertEquals(List.of(ids), node.idsOf(2));
        }
    }

    @Test
    void aNewNodeRequestsOnlyNewEvents() {
        SingleNode single = new SingleNode();
        assertEquals("{\"after\":-1,\"version\":\"v1\"}", single.sent.getFirst());
        assertEquals("{\"after\":40,\"version\":\"v1\"}", single.poll());
    }

    @Test
    void continuesAfterTheLastReply() {
        SingleNode single = new SingleNode();
        single.reply(40, 45, SingleNode.line(42), SingleNode.line(44));
        single.assertIds(42L, 44L);
        assertEquals("{\"after\":45,\"version\":\"v1\"}", single.poll());
    }

    @Test
    void ignoresLateReplies() {
        SingleNode single = new SingleNode();
        single.reply(40, 44, SingleNode.line(42), SingleNode.line(44));
        single.reply(44, 46, SingleNode.line(46));
        single.reply(40, 44, SingleNode.line(42), SingleNode.line(44));
        single.reply(44, 46, SingleNode.line(46));
        single.assertIds(42L, 44L, 46L);
        assertEquals("{\"after\":46,\"version\":\"v1\"}", single.poll());
    }

    @Test
    void followsAPeerWhoseJournalBecameShorter() {
        SingleNode single = new SingleNode();
        single.reply(40, 46, SingleNode.line(46));
        single.reply(46, 43);
        single.reply(43, 44, SingleNode.line(44));
        single.assertIds(46L, 44L);
    }

    @Test
    void skipsAnEventThatIsTooLongForAFrame() {
        SingleNode single = new SingleNode();
        single.node.publish(new EventBody.Annotation("x".repeat(300 << 10)));
        single.node.publish(new EventBody.Annotation("next"));
        single.tick();
        String first = single.replyTo(999_999);
        assertThat(first).startsWith("{\"behind\":999999,\"reached\":1000000,");
        assertThat(first).as("the event is skipped").endsWith("\"lines\":[]}");
        assertThat(single.replyTo(1_000_000)).as("later events are sent").contains("next");
    }

    @Test
    void splitsLinesThatEscapingMakesTooLongForOneFrame() {
        SingleNode single = new SingleNode();
        String quotes = "\"".repeat(16 << 10);
        for (int i = 0; i < 3; i++) {
            single.node.publish(new EventBody.Annotation("" + i + quotes + quotes));
        }
        single.tick();
        long after = 999_999;
        for (int i = 0; i < 3; i++) {
            String reply = single.replyTo(after);
            assertTrue(reply.getBytes(UTF_8).length <= 256 << 10, "fits into a frame");
            assertThat(reply).as("of event " + i).contains("\\\"" + i + "\\\\\\\"");
            after++;
        }
    }

    @Test
    void ignoresLinesThatAreTooOld() {
        SingleNode single = new SingleNode();
        single.reply(
                40,
                42,
                SingleNode.line(39),
                SingleNode.line(40),
                SingleNode.line(42),
                SingleNode.line(41));
        single.assertIds(42L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // Events of another node, or forwarded from a third one.
                "{\"seq\":42,\"type\":\"vote\",\"t\":1,\"node\":3,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1}",
                "{\"seq\":42,\"type\":\"vote\",\"t\":1,\"node\":1,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1}",
                "{\"seq\":42,\"type\":\"vote\",\"t\":1,\"node\":2,\"src\":7,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1}",
                // Invalid JSON, or more than one object.
                "{\"seq\":42,\"type\":\"vote\",\"t\":1,\"node\":2,\"term\":}",
                "{\"seq\":42,\"type\":\"vote\",\"t\":1,\"node\":2,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1},{\"a\":1}",
                "{\"seq\":42,\"type\":\"vote\",\"t\":1,\"node\":2,term:1}",
                "{\"seq\":42,\"type\":\"vote\",\"t\":1,\"node\":2,\"a\":[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]}",
                "hello",
                "",
                // Invalid types.
                "{\"seq\":42,\"type\":\"Vote\",\"t\":1,\"node\":2,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1}",
                "{\"seq\":42,\"type\":\"a"
                    + " b\",\"t\":1,\"node\":2,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1}",
                "{\"seq\":42,\"type\":\"x\\\"y\",\"t\":1,\"node\":2,\"from\":2,\"to\":1,\"granted\":true,\"pre\":false,\"term\":1}",
            })
    void rejectsAnInvalidLineAndTheRestOfTheReply(String line) {
        SingleNode single = new SingleNode();
        single.reply(40, 44, SingleNode.line(41), line, SingleNode.line(43));
        single.assertIds(41L);
        assertEquals(List.of(), single.node.published("node-up"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"later", "leader"})
    void skipsAnEventThatThisVersionCannotRead(String type) {
        SingleNode single = new SingleNode();
        String unknown = SingleNode.line(42).replace("vote", type);

        single.reply(40, 44, SingleNode.line(41), unknown, SingleNode.line(43));

        single.assertIds(41L, 43L);
    }

    @Test
    void anInvalidReplyCausesNoFurtherPoll() {
        SingleNode single = new SingleNode();
        int requests = single.sent.size();
        for (int i = 0; i < 20; i++) {
            single.reply(40, 44, "nonsense");
        }
        assertEquals(requests + 2, single.sent.size(), "two in a second");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{",
                "{\"behind\":40}",
                "{\"behind\":\"40\",\"reached\":99}",
                "{\"reached\":99,\"lines\":[]}",
                "{\"behind\":40,\"reached\":40,\"lines\":[7,null,{\"seq\":41}]}",
            })
    void ignoresAnIncompleteMessage(String body) {
        SingleNode single = new SingleNode();
        single.receive(body);
        single.assertIds();
        single.reply(40, 41, SingleNode.line(41));
        single.assertIds(41L);
    }

    @Test
    void ignoresMessagesFromNonMembers() {
        SingleNode single = new SingleNode();
        single.node.received(9, ByteString.utf8("{\"after\":0,\"version\":\"x\"}"));
        single.tick();
        assertEquals(List.of(), single.node.published("node-up"));
    }

    @Test
    void dropsMessagesIfTheInboxIsFull() {
        SingleNode single = new SingleNode();
        for (int i = 0; i < 1_000; i++) {
            single.node.received(2, ByteString.utf8("{\"after\":0,\"version\":\"x\"}"));
        }
        single.tick();
        assertEquals(1, single.node.published("node-up").size());
    }

    @Test
    void repliesToEachPollWithOrWithoutEvents() {
        SingleNode single = new SingleNode();
        assertEquals(
                "{\"behind\":999999,\"reached\":999999,\"lines\":[]}", single.replyTo(999_999));
        // By now the journal has the node-up event of n2.
        assertThat(single.replyTo(999_999)).contains("node-up");
        assertEquals("{\"behind\":-1,\"reached\":1000000,\"lines\":[]}", single.replyTo(-1));
    }
}
