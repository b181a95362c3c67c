package io.neurocache.neurod.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.raft.sim.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the simulation of whole nodes finds each {@link NodeBug}. All of them are compiled
 * into one copy of the main code, and are switched on one at a time.
 */
@ExtendWith(QuietLogs.class)
@SuppressWarnings("EnumOrdinal") // the two class loaders share no types but those of the JDK
class PlantedNodeBugsSlowIT {

    private static final Mutant.World NODES =
            new Mutant.World(
                    Stream.of("../edge", "../raft/cluster", ".")
                            .map(module -> Path.of(module, "src/main/java"))
                            .toList(),
                    "io/neurocache/",
                    NodeBugSearch.class);

    private static IntFunction<String> search;

    @BeforeAll
    static void plantAll() throws IOException {
        search =
                Mutant.search(
                        NODES,
                        Stream.of(NodeBug.values())
                                .map(bug ->
                                        bug.edit(
                                                NodeBugSearch.class.getName()
                                                        + ".isOn("
                                                        + bug.ordinal()
                                                        + ")"))
                                .toList());
    }

    /** {@code -Dsim.bugs=REGEX} selects some. */
    static Stream<NodeBug> bugs() {
        return Stream.of(NodeBug.values())
                .filter(bug -> bug.name().matches(System.getProperty("sim.bugs", ".*")));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(NodeBug bug) {
        String found = search.apply(bug.ordinal());
        assertFalse(
                found.isEmpty(), bug + " was not found in " + NodeBugSearch.MAX_LIVES + " runs");
        if (!found.startsWith(bug.seed + " ") || Boolean.getBoolean("sim.table")) {
            System.out.printf("%s is found by the seed %.160s%n", bug, found);
        }
    }
}
