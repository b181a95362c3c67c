package io.neurocache.cluster.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.RandomRequests;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Every command in a log can be applied, with the same result on every server. One that throws
 * would stop all servers, and again at each start.
 */
class ApplyProperties {
    private static final int COMMANDS = 150;

    @Property(tries = 60)
    void everyCommandAppliesEquallyAfterASnapshot(@ForAll long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        RandomRequests requests = new RandomRequests(random);
        Rig one = new Rig();
        Rig other = new Rig();
        one.reconfigure(Rig.THREE);
        other.reconfigure(Rig.THREE);
        for (int i = 0; i < COMMANDS; i++) {
            if (random.nextInt(20) == 0) {
                Configuration members = members(random);
                one.reconfigure(members);
                other.reconfigure(members);
            } else {
                long index = one.machine.appliedIndex() + 1;
                ByteString command =
                        ByteString.utf8(requests.next(random.nextLong() >>> random.nextInt(64)));
                assertEquals(
                        one.machine.apply(index, command), other.machine.apply(index, command));
            }
            if (random.nextInt(30) == 0) {
                other = Rig.restored(one.snapshot());
            }
        }
        assertArrayEquals(one.snapshot(), other.snapshot());
    }

    private static Configuration members(SplittableRandom random) {
        int first = 1 + random.nextInt(100);
        return Configuration.of(
                IntStream.range(first, first + 1 + random.nextInt(Configuration.MAX_VOTERS))
                        .boxed()
                        .toList());
    }
}
