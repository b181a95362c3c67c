package io.neurocache.neurod.sim;

import io.neurocache.raft.sim.Mutant;
import java.nio.file.Path;
import java.util.List;

/** The source directories of the simulation and the code under test. */
final class EdgeWorld {
    static final Mutant.World WORLD =
            new Mutant.World(
                    List.of(
                            Path.of("../edge/src/main/java"),
                            Path.of("../raft/library/src/main/java"),
                            Path.of("../raft/library/src/test/java"),
                            Path.of("../raft/cluster/src/main/java"),
                            Path.of("../raft/cluster/src/test/java"),
                            Path.of("src/main/java"),
                            Path.of("src/test/java")),
                    "io/neurocache/",
                    FirstEdgeViolation.class);

    private EdgeWorld() {}
}
