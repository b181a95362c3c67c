package io.neurocache.raft.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Event;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster that continuously loses power between any two writes of the storage code. Every server
 * restarts, and everything that was applied is kept. The seed determines the run except for the
 * timing of background work.
 */
@Tag("long")
class StoredClusterTest {
    private static final Configuration MEMBERS = Configuration.of(List.of(1, 2, 3));
    private static final int ROUNDS = 2500;
    private static final int CRASH_ODDS = 40;
    private static final int RESTART_ODDS = 10;
    private static final int SNAPSHOT_ODDS = 80;
    private static final int LOSS_ODDS = 50;
    private static final int MAX_ROUNDS_TO_SETTLE = 2000;

    @TempDir private Path directory;

    private final List<Message> network = new ArrayList<>();
    private final List<StoredServer> servers = new ArrayList<>();

    /** What any server has applied, in order. */
    private final List<String> applied = new ArrayList<>();

    private SplittableRandom random = new SplittableRandom(0);
    private long lastProposal;

    @AfterEach
    void close() {
        servers.forEach(StoredServer::close);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void appliedEntriesSurviveAPowerLossAtAnyPoint(long seed) throws IOException {
        random = new SplittableRandom(seed);
        for (int id : MEMBERS.all()) {
            Path own = directory.resolve("n" + id);
            servers.add(new StoredServer(id, own, MEMBERS, random.split(), network::add));
            servers.getLast().start(CRASH_ODDS);
        }
        int crashes = 0;
        for (int i = 0; i < ROUNDS; i++) {
            for (StoredServer server : servers) {
                boolean wasUp = server.isUp();
                if (wasUp) {
                    use(server);
                } else if (random.nextInt(RESTART_ODDS) == 0) {
                    server.start(CRASH_ODDS);
                }
                crashes += wasUp && !server.isUp() ? 1 : 0;
            }
            deliver();
        }
        assertTrue(crashes > 20, "crashed " + crashes + " times");
        settle();
        assertTrue(applied.size() > 50, "applied " + applied.size());
    }

    private void use(StoredServer server) throws IOException {
        server.step(new Event.Ticked());
        if (server.leads()) {
            lastProposal++;
            Payload.Command command = new Payload.Command(ByteString.utf8("put " + lastProposal));
            server.step(new Event.Proposed(lastProposal, List.of(command)));
        }
        if (server.isUp() && random.nextInt(SNAPSHOT_ODDS) == 0) {
            server.takeSnapshot();
        }
    }

    /** Delivers the messages in flight in any order, and loses some. */
    private void deliver() throws IOException {
        List<Message> sent = new ArrayList<>(network);
        network.clear();
        while (!sent.isEmpty()) {
            Message message = sent.remove(random.nextInt(sent.size()));
            StoredServer to = servers.get(message.to() - 1);
            if (to.isUp() && random.nextInt(LOSS_ODDS) > 0) {
                to.step(new Event.Received(message));
            }
        }
        servers.forEach(this::compare);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, TestSize.of(1, 3));
    }

    /**
     * Checks that all servers have applied the same entries, up to each server's last applied
     * entry.
     */
    private void compare(StoredServer server) {
        List<String> its = server.applied();
        int common = Math.min(its.size(), applied.size());
        assertEquals(applied.subList(0, common), its.subList(0, common));
        applied.addAll(its.subList(common, its.size()));
    }

    /** Checks that without further failures all servers apply everything. */
    private void settle() throws IOException {
        for (StoredServer server : servers) {
            server.start(0);
        }
        int known = applied.size();
        for (int i = 0; servers.stream().anyMatch(each -> each.applied().size() <= known); i++) {
            assertTrue(i < MAX_ROUNDS_TO_SETTLE, () -> "not settled: " + sizes() + " of " + known);
            for (StoredServer server : servers) {
                use(server);
            }
            deliver();
        }
    }

    private List<Integer> sizes() {
        return servers.stream().map(server -> server.applied().size()).toList();
    }
}
