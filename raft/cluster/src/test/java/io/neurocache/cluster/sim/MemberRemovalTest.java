package io.neurocache.cluster.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.protocol.MemberRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that an operator can remove members while the leader waits for a new one. */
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
}
