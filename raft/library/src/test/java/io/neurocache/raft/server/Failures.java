package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Message;
import io.neurocache.raft.wire.WireException;
import java.util.Collection;

/** A listener that collects the messages of servers that stop by themselves and ignores clients. */
record Failures(Collection<String> messages) implements RaftListener {
    @Override
    public long idleTickNanos() {
        return 0;
    }

    @Override
    public void failed(String message) {
        messages.add(message);
    }

    @Override
    public ClientReceiver connected(PortConnection connection) {
        return new ClientReceiver() {
            @Override
            public void request(byte[] bytes, int offset, int length) {}

            @Override
            public void malformed(WireException malformed) {}

            @Override
            public void sent() {}

            @Override
            public boolean isIdle() {
                return true;
            }
        };
    }

    @Override
    public void ticked(long nowNanos) {}

    @Override
    public void iterationEnding(long nowNanos) {}

    @Override
    public void applied() {}

    @Override
    public void restored() {}

    @Override
    public void becameLeader(long term) {}

    @Override
    public void steppedDown() {}

    @Override
    public void leaderChanged(long term, int leader) {}

    @Override
    public void membersChanged() {}

    @Override
    public void receivedRequest(int from, ByteString request) {}

    @Override
    public void receivedReply(ByteString reply) {}

    @Override
    public void receivedSideChannel(int from, ByteString body) {}

    @Override
    public void sent(Message message) {}

    @Override
    public void closed() {}
}
