package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Message;
import java.util.List;

/** Receives events of a server. Called on the server's event loop, so it must return at once. */
public interface ClusterListener {

    /** The known leader has changed, perhaps to {@link io.neurocache.raft.HardState#NONE}. */
    void leaderChanged(long term, int leader);

    /** A message was queued for sending. */
    default void sent(Message message) {}

    /** Called with the members at startup and after each change. */
    default void membersChanged(List<Reply.Member> members) {}

    /** This server, as the leader, has chosen other voters, for the reason in the text. */
    default void votersChosen(String text) {}

    /** Another server has sent a JSON object that is unrelated to consensus. */
    default void receivedSideChannel(int from, ByteString body) {}

    /** The server has stopped for good, so its process must exit. Called once. */
    void failed(String message);
}
