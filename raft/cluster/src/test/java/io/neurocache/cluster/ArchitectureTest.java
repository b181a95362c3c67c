package io.neurocache.cluster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the state machine deterministic and the protocol independent of sockets. */
@Tag("long")
class ArchitectureTest {
    /** The packages, lowest first: each uses only those before it, and the Raft library. */
    private static final List<String> PACKAGES =
            List.of(
                    "io.neurocache.cluster.admin",
                    "io.neurocache.cluster.btree",
                    "io.neurocache.cluster.protocol",
                    "io.neurocache.cluster.state",
                    "io.neurocache.cluster.recovery",
                    "io.neurocache.cluster.client",
                    "io.neurocache.cluster.server");

    private static final JavaClasses ALL = imported("io.neurocache.cluster");

    /** The classes that determine the replicated state. */
    private static final JavaClasses MAIN =
            imported(
                    "io.neurocache.cluster.protocol",
                    "io.neurocache.cluster.state",
                    "io.neurocache.raft.wire");

    private static JavaClasses imported(String... packages) {
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                // Exclude the Raft library's test jar, which exists once the library has been
                // packaged.
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages(packages);
    }

    @Test
    void packagesUseOnlyLowerOnes() {
        for (int i = 0; i < PACKAGES.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(PACKAGES.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            PACKAGES.subList(i + 1, PACKAGES.size()).toArray(String[]::new))
                    .check(ALL);
        }
    }

    /** neuroctl uses this module but has no logging library. */
    @Test
    void onlyTheServerLogs() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.neurocache.cluster.server")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.slf4j..")
                .check(ALL);
    }

    @Test
    void onlyTheBlockingClientSleepsOnItsCallersThread() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.neurocache.cluster.client")
                .should()
                .callMethod(Thread.class, "sleep", long.class)
                .check(ALL);
        noClasses().should().callMethod(System.class, "exit", int.class).check(ALL);
    }

    @Test
    void protocolDependsOnlyOnCoreAndJackson() {
        classes()
                .that()
                .resideInAnyPackage("io.neurocache.cluster.protocol", "io.neurocache.raft.wire")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.neurocache.cluster.protocol",
                        "io.neurocache.raft",
                        "io.neurocache.raft.wire",
                        "io.neurocache.base",
                        "com.fasterxml.jackson.annotation..",
                        "tools.jackson..",
                        "java.io",
                        "java.lang..",
                        "java.nio",
                        "java.nio.charset",
                        "java.util",
                        "java.util.function",
                        "java.util.stream",
                        "org.jspecify..")
                .check(MAIN);
    }

    @Test
    void stateMachineUsesNoClockThreadOrRandomness() {
        noClasses().should().callMethod(System.class, "nanoTime").check(MAIN);
        noClasses().should().callMethod(System.class, "currentTimeMillis").check(MAIN);
        noClasses().should().dependOnClassesThat().resideInAPackage("java.time..").check(MAIN);
        noClasses().should().dependOnClassesThat().resideInAPackage("java.net..").check(MAIN);
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.util.concurrent..")
                .check(MAIN);
        noClasses().should().dependOnClassesThat().areAssignableTo(Thread.class).check(MAIN);
        noClasses()
                .should()
                .dependOnClassesThat()
                .areAssignableTo(RandomGenerator.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(ThreadLocalRandom.class)
                .check(MAIN);
    }
}
