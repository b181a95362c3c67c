package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sends many purges at the same moment. The servers run in virtual time because all these requests
 * share one deadline, which a busy machine would miss in real time.
 */
@ExtendWith(QuietLogs.class)
@Tag("long")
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

    @ParameterizedTest
    @CsvSource({"10, 100, 1000, 1", "10, 1000, 1, 1", "500, 1, 1984, 32"})
    void aBurstIsAppliedInSmallBatches(int purges, int names, int nameBytes, int maxBatch) {
        int leader = cluster.leader();
        send(leader, purges, purge(names, nameBytes));

        long last = cluster.applied(leader) + purges;
        while (cluster.applied(leader) < last) {
            long before = cluster.applied(leader);
            cluster.until(() -> cluster.applied(leader) > before);
            assertThat(cluster.applied(leader) - before).isLessThanOrEqualTo(maxBatch);
        }
        cluster.until(() -> replies.size() == purges);
        assertThat(replies).hasOnlyElementsOfType(Reply.Purged.class);
    }

    @Test
    void aSmallPurgeOvertakesLargeOnes() {
        int leader = cluster.leader();
        long before = cluster.applied(leader);
        send(leader, 10, purge(100, 1000));

        var small = (Reply.Purged) cluster.ask(leader, purge(1, 100));

        assertThat(small.index()).isEqualTo(before + 2);
    }

    @Test
    void anOversizedPurgeIsRejected() {
        int names = Limits.MAX_NEW_PURGE_BYTES / 1024;

        assertThat(cluster.ask(cluster.follower(), purge(names, 1025)))
                .matches(reply -> reply.hasCode(ErrorCode.INVALID_REQUEST));
        assertThat(cluster.ask(cluster.follower(), purge(names, 1024)))
                .isInstanceOf(Reply.Purged.class);
    }

    @Test
    void purgesAreRejectedWhileTooManyAreWaiting() {
        send(cluster.leader(), 140, purge(1000, 1));
        cluster.until(() -> replies.size() == 140);

        assertThat(replies.getFirst()).matches(reply -> reply.hasCode(ErrorCode.OVERLOADED));
        assertThat(cluster.ask(cluster.leader(), purge(1000, 1))).isInstanceOf(Reply.Purged.class);
    }

    @Test
    void failedPurgesDoNotBlockALaterTerm() {
        int leader = cluster.leader();
        cluster.partition(leader);
        send(leader, 5, purge(100, 1000));
        cluster.until(() -> replies.size() == 5);
        cluster.heal();
        cluster.run(5);
        cluster.transferLeadership(leader);

        assertThat(cluster.ask(leader, purge(100, 1000))).isInstanceOf(Reply.Purged.class);
    }

    private static LongFunction<Request> purge(int names, int nameBytes) {
        List<ByteString> keys = Collections.nCopies(names, ByteString.utf8("k".repeat(nameBytes)));
        return id -> new EdgeRequest.Purge(id, EdgeRequest.Purge.Target.KEYS, keys, false);
    }

    private void send(int through, int times, LongFunction<Request> request) {
        for (int i = 0; i < times; i++) {
            cluster.send(through, request, replies::add);
        }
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
