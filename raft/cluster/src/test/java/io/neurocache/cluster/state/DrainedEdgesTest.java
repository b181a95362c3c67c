package io.neurocache.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Joins;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrainedEdgesTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDrainOutlastsALongAbsenceButNotARemoval(boolean wasOnlyAway) {
        Joins joins = new Joins(2, new TreeMap<>(Map.of(1, 11L, 2, 12L)));
        Configuration both = Configuration.of(List.of(1, 2)).withJoins(joins);
        var edge =
                new EdgeIdentity(
                        2, "n2:8080", List.of(ByteString.wrap(new byte[32])), false, "", 1, false);
        EdgeTable edges = new EdgeTable();
        edges.put(1, edge);
        edges.drain(2, 2, true);

        edges.removeDeparted(
                both, both.without(2).withJoins(wasOnlyAway ? joins.without(2) : joins));
        edges.put(4, edge);

        assertEquals(wasOnlyAway, edges.known().getFirst().isDrained());
    }
}
