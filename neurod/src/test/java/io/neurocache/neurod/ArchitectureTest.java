package io.neurocache.neurod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks how the packages of the whole project depend on each other. */
class ArchitectureTest {
    private static final Pattern TEST_CODE =
            Pattern.compile(".*(/test-classes/|-tests\\.jar!|/io/neurocache/testing/).*");
    private static final JavaClasses PRODUCT =
            new ClassFileImporter()
                    .withImportOption(location -> !location.matches(TEST_CODE))
                    .importPackages("io.neurocache");

    @Test
    void packagesHaveNoImportCycles() {
        assertEquals(Set.of(), inCycles(imports()));
    }

    /** The daemon's packages, lowest first: each uses only those before it. */
    private static final List<String> DAEMON =
            List.of(
                    "io.neurocache.neurod.json",
                    "io.neurocache.neurod.http",
                    "io.neurocache.neurod.config",
                    "io.neurocache.neurod.cluster",
                    "io.neurocache.neurod.join",
                    "io.neurocache.neurod.accesslog",
                    "io.neurocache.neurod.traffic",
                    "io.neurocache.neurod.acme",
                    "io.neurocache.neurod.models",
                    "io.neurocache.neurod.eviction",
                    "io.neurocache.neurod.prediction",
                    "io.neurocache.neurod.events.journal",
                    "io.neurocache.neurod.events.archive",
                    "io.neurocache.neurod.events",
                    "io.neurocache.neurod.health",
                    "io.neurocache.neurod.metrics",
                    "io.neurocache.neurod.admin",
                    "io.neurocache.neurod");

    @Test
    void packagesOfTheDaemonUseOnlyLowerOnes() {
        Map<String, Set<String>> wrong = new TreeMap<>();
        imports()
                .forEach((name, uses) -> {
                    int own = DAEMON.indexOf(name);
                    Set<String> higher = new TreeSet<>(uses);
                    higher.removeIf(use -> DAEMON.indexOf(use) <= own);
                    if (own >= 0 && !higher.isEmpty()) {
                        wrong.put(name, higher);
                    }
                });
        assertEquals(Map.of(), wrong);
    }

    /** Records may have Jackson's annotations and trees anywhere. */
    @Test
    void onlyOnePackageOfTheDaemonParsesOrGeneratesJson() {
        Set<String> others = new TreeSet<>();
        imports()
                .forEach((name, uses) -> {
                    if (DAEMON.contains(name) && uses.contains("com.fasterxml.jackson.core")) {
                        others.add(name);
                    }
                });
        assertEquals(Set.of(DAEMON.getFirst()), others);
    }

    private static Map<String, Set<String>> imports() {
        Map<String, Set<String>> imports = new TreeMap<>();
        for (JavaClass type : PRODUCT) {
            Set<String> ofPackage =
                    imports.computeIfAbsent(type.getPackageName(), _ -> new TreeSet<>());
            type.getDirectDependenciesFromSelf()
                    .forEach(use -> ofPackage.add(use.getTargetClass().getPackageName()));
            ofPackage.remove(type.getPackageName());
        }
        return imports;
    }

    /**
     * Returns the packages that are part of an import cycle or between two, by removing all others
     * step by step.
     */
    private static Set<String> inCycles(Map<String, Set<String>> imports) {
        Map<String, Set<String>> left = new TreeMap<>(imports);
        int before;
        do {
            before = left.size();
            left.values().removeIf(uses -> uses.stream().noneMatch(left::containsKey));
            left.keySet()
                    .removeIf(
                            name -> left.values().stream().noneMatch(uses -> uses.contains(name)));
        } while (left.size() < before);
        return left.keySet();
    }
}
