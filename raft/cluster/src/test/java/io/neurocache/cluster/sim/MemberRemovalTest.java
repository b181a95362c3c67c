package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests removals that overlap with another membership change or with a leader failure. */
final class MemberRemovalTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnreachableNewMemberDoesNotBlockARemoval(boolean removesNewMember) {
        try (LeasedCluster cluster = new LeasedCluster(directory)) {
            int unreachable = LeasedCluster.GUEST;
            String address = Network.host(unreachable) + ":" + Network.PORT;
            cluster.run(1);
            cluster.change(new MemberRequest.AddMember(1, unreachable, address, "", false));
            double start = cluster.seconds();

            cluster.change(
                    new MemberRequest.RemoveMember(
                            1, removesNewMember ? unreachable : cluster.follower()));

            assertThat(cluster.seconds() - start).isLessThan(1);
        }
    }

    @Test
    void leaveDoesNotRelyOnAnUncommittedRemoval() {
        try (ServerSimulation simulation =
                new ServerSimulation(ServerPlan.calm(1), directory, LeaseHolders::new, null)) {
            simulation.network().filter(simulation.messageFaults());
            simulation.startWithLearners();
            int leader = simulation.leader();
            SimHost leaving = simulation.host(leader % 3 + 1);
            simulation
                    .messageFaults()
                    .allowOnly(message ->
                            !(message instanceof Message.AppendEntries append
                                    && append.from() == leader
                                    && !append.entries().isEmpty()));
            List<Reply> replies = new ArrayList<>();
            leaving.run(() -> Objects.requireNonNull(leaving.server()).leave(replies::add));

            // The node repeats its request while the removal exists only in the leader's log.
            simulation.runFor(3);
            simulation.host(leader).kill();
            simulation.await("no leader is elected", 10, () -> simulation.leader() != 0);
            simulation.host(leader).start();
            simulation.await("the node gets no reply", 20, () -> !replies.isEmpty());

            assertThat(replies).containsExactly(new Reply.Done());
            simulation.await("no leader is elected", 10, () -> simulation.leader() != 0);
            assertThat(simulation.configuration().all()).doesNotContain(leaving.id());
        }
    }
}
