package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.sim.check.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes keys that are never changed again, without retries. At the end, each acknowledged key must
 * exist and no rejected one may. A {@link RegisterClient} notices a wrong reply only until the next
 * write of its key. Single-threaded.
 */
final class SetClient {
    private final ServerSimulation simulation;
    private final Map<Integer, ClientSocket> sockets = new HashMap<>();

    /** For each request ID, whether the write happened, if its reply says so. */
    private final Map<Long, Boolean> outcomes = new TreeMap<>();

    private long lastId;

    SetClient(ServerSimulation simulation) {
        this.simulation = simulation;
    }

    /** Sends a new key to the leader, if there is one. */
    void add() {
        if (simulation.leader() != 0) {
            ByteString key = key(++lastId);
            // Every 16th write has its own session and uses the highest possible sequence number.
            WriteId id =
                    lastId % 16 == 0 ? new WriteId("set-" + lastId, Long.MAX_VALUE) : WriteId.NONE;
            sockets.computeIfAbsent(simulation.leader(), this::connect)
                    .send(new KvRequest.Put(lastId, key, key, id));
        }
    }

    private ClientSocket connect(int server) {
        return new ClientSocket(
                simulation.network(),
                server,
                new ClientSocket.Listener() {
                    @Override
                    public void replied(ReplyFrame frame) {
                        if (!(frame.reply() instanceof Reply.Failed failed
                                && failed.code().mayHaveHappened())) {
                            outcomes.put(frame.id(), frame.reply() instanceof Reply.Written);
                        }
                    }

                    @Override
                    public void lost() {
                        sockets.remove(server);
                    }
                });
    }

    private static ByteString key(long id) {
        return ByteString.utf8("set-" + id);
    }

    /** Checks the keys of a server that has applied everything. */
    void check(SimulatedServer server) {
        outcomes.forEach((id, isWritten) -> {
            boolean exists =
                    server.get(key(id)) instanceof Reply.Found found
                            && found.value().equals(key(id));
            if (isWritten && !exists) {
                throw new Violation("NothingAcknowledgedIsLost", "write " + id + " is missing");
            }
            if (!isWritten && exists) {
                throw new Violation("NothingRejectedIsApplied", "write " + id + " was applied");
            }
        });
    }
}
