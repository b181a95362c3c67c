package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.neurocache.raft.sim.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Creates tests that check that a simulation finds each {@link SimulatedBug}. All bugs are compiled
 * into one copy of the main code, and are switched on one at a time. {@code -Dsim.bugs=REGEX}
 * selects some.
 */
@SuppressWarnings("EnumOrdinal") // the two class loaders share no types but those of the JDK
public final class PlantedBugs {
    private PlantedBugs() {}

    /**
     * Returns a test for each bug. If the recorded seed no longer finds the bug, the test prints a
     * new one.
     *
     * @param modules the directories of the modules that the bugs are in
     */
    public static <B extends Enum<B> & SimulatedBug> Stream<DynamicTest> areFound(
            Class<B> bugs, String... modules) throws IOException {
        List<Mutant.Edit> edits = new ArrayList<>();
        for (B bug : bugs.getEnumConstants()) {
            bug.places().forEach(place -> edits.add(edit(place, bug.ordinal())));
        }
        List<Path> sources = Stream.of(modules).map(at -> Path.of(at, "src/main/java")).toList();
        BiFunction<String, Integer, String> search =
                Mutant.search(
                        new Mutant.World<>(sources, "io/neurocache/", BugSearch.class), edits);
        return Stream.of(bugs.getEnumConstants())
                .filter(bug -> bug.name().matches(System.getProperty("sim.bugs", ".*")))
                .map(bug ->
                        dynamicTest(
                                bug.name(),
                                () -> check(bug, search.apply(bugs.getName(), bug.ordinal()))));
    }

    private static Mutant.Edit edit(SimulatedBug.Place place, int bug) {
        String[] parts = place.text().split("[\\[\\]]", -1);
        String isOn = BugSearch.class.getName() + ".isOn(" + bug + ")";
        String choice = parts[1].endsWith(";") ? "if (%s) { %s } else { %s }" : "(%s ? %s : %s)";
        return new Mutant.Edit(
                place.file(),
                String.join("", parts),
                parts[0] + choice.formatted(isOn, place.wrong(), parts[1]) + parts[2]);
    }

    private static void check(SimulatedBug bug, String found) {
        assertFalse(found.isEmpty(), bug + " was not found in " + BugSearch.MAX_RUNS + " runs");
        if (!found.startsWith(bug.seed() + " ") || Boolean.getBoolean("sim.table")) {
            System.out.printf("%s is found by the seed %.200s%n", bug, found);
        }
    }
}
