package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends thousands of purges through a follower at the same moment. The servers run in virtual time
 * because all these requests share one deadline, which a busy machine would miss in real time.
 */
@ExtendWith(QuietLogs.class)
class PurgeBurstTest {
    private static final int PURGES = 2_000;

    @AutoClose private final LeasedCluster cluster;
    private final List<Reply> replies = new ArrayList<>();

    PurgeBurstTest(@TempDir Path directory) {
        cluster = new LeasedCluster(directory);
    }

    @Test
    void thousandsOfPurgesAreEachConfirmed() {
        sendPurges();

        assertThat(awaitOneEntryForEach()).flatExtracting(Reply.Purged::pending).isEmpty();
    }

    @Test
    void thousandsOfPurgesSurviveTheLossOfTheLeader() {
        int leader = cluster.leader();
        long appliedBefore = cluster.applied(leader);
        sendPurges();
        cluster.until(() -> cluster.applied(leader) > appliedBefore);
        cluster.crash(leader);

        assertThat(awaitOneEntryForEach())
                .flatExtracting(LeasedCluster::nodes)
                .containsOnly(leader);
    }

    private void sendPurges() {
        int follower = cluster.follower();
        for (int i = 0; i < PURGES; i++) {
            List<ByteString> keys = List.of(ByteString.utf8("k" + i));
            cluster.send(
                    follower,
                    id -> new EdgeRequest.Purge(id, EdgeRequest.Purge.Target.KEYS, keys, false),
                    replies::add);
        }
    }

    private List<Reply.Purged> awaitOneEntryForEach() {
        cluster.until(() -> replies.size() >= PURGES);
        assertThat(replies).hasSize(PURGES).hasOnlyElementsOfType(Reply.Purged.class);
        List<Reply.Purged> purges = replies.stream().map(Reply.Purged.class::cast).toList();
        assertThat(purges).extracting(Reply.Purged::index).doesNotHaveDuplicates();
        return purges;
    }
}
