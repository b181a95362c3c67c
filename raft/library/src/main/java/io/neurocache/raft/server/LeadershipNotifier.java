package io.neurocache.raft.server;

import io.neurocache.raft.Effect;
import io.neurocache.raft.HardState;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and publishes changes of the leader and of the members. Event loop only. */
final class LeadershipNotifier {
    private static final Logger log = LoggerFactory.getLogger(LeadershipNotifier.class);

    private final int id;
    private final Supplier<RaftListener> listener;

    /** Creates a notifier for a listener that need not exist yet. */
    LeadershipNotifier(int id, Supplier<RaftListener> listener) {
        this.id = id;
        this.listener = listener;
    }

    void publish(Effect.BecameLeader became) {
        log.info("n{} t{} became leader", id, became.term());
        listener.get().becameLeader(became.term());
    }

    void publish(Effect.SteppedDown down) {
        log.info("n{} t{} stepped down: {}", id, down.term(), down.cause());
        listener.get().steppedDown();
    }

    void publish(Effect.LeaderChanged changed) {
        if (changed.leader() == HardState.NONE) {
            log.info("n{} t{} has no leader", id, changed.term());
        } else if (changed.leader() != id) {
            log.info("n{} t{} follows n{}", id, changed.term(), changed.leader());
        }
        listener.get().leaderChanged(changed.term(), changed.leader());
    }

    void publish(Effect.ConfigurationChanged changed) {
        log.info(
                "n{} members changed at index {}: {}",
                id,
                changed.index(),
                changed.configuration());
    }
}
