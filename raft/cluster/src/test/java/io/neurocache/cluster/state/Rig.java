package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.ClusterText;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.server.StateMachine;
import io.neurocache.raft.wire.WireException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/** A state machine with a JSON interface, like a server without other members. */
final class Rig {
    static final Configuration THREE = Configuration.of(List.of(1, 2, 3));

    final KvStateMachine machine;
    private Configuration members = THREE;

    Rig() {
        this(SessionTable.MAX_BYTES);
    }

    Rig(long sessionBytes) {
        machine =
                new KvStateMachine(
                        new HeapTable(), new SessionTable(sessionBytes, 1), PurgeHistory.MAX_BYTES);
    }

    /** Returns the exact reply to a request. A write uses the next index. */
    String ask(String json) {
        try {
            return text(ClusterText.request(json), ByteString.utf8(json));
        } catch (WireException e) {
            return ClusterText.text(e.id(), new Reply.Failed(e.code(), e.getMessage()));
        }
    }

    private String text(Request request, ByteString command) {
        return ClusterText.text(request.id(), reply(request, command));
    }

    private Reply reply(Request request, ByteString command) {
        return switch (request) {
            case Request.Write _ -> machine.apply(machine.appliedIndex() + 1, command).reply();
            case KvRequest.Get get -> machine.get(get, machine.appliedIndex());
            case KvRequest.Scan scan -> machine.scan(scan, machine.appliedIndex());
            case Request other ->
                    throw new IllegalArgumentException("not for the machine: " + other);
        };
    }

    Reply apply(Request write) {
        return machine.apply(machine.appliedIndex() + 1, ClusterText.command(write)).reply();
    }

    /** Changes the members at the next index. */
    void reconfigure(Configuration next) {
        machine.reconfigure(machine.appliedIndex() + 1, next);
        members = next;
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateMachine.Frozen snapshot = machine.freeze()) {
            snapshot.write(meta(), out);
        }
        return out.toByteArray();
    }

    SnapshotMeta meta() {
        return new SnapshotMeta(machine.appliedIndex(), 3, members);
    }

    static Rig restored(byte[] snapshot) throws IOException {
        Rig rig = new Rig();
        rig.members = rig.machine.restore(new ByteArrayInputStream(snapshot)).configuration();
        return rig;
    }
}
