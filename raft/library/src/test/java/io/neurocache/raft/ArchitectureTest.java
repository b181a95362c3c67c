package io.neurocache.raft;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;

/**
 * Checks the dependencies between packages, especially those of the core, which must behave the
 * same in simulations and in production.
 */
@AnalyzeClasses(
        packages = "io.neurocache.raft",
        importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
class ArchitectureTest {
    private static final String CORE = "io.neurocache.raft";

    /** The packages, lowest first: each uses only those before it. */
    private static final List<String> PACKAGES =
            List.of(
                    CORE,
                    "io.neurocache.raft.wire",
                    "io.neurocache.raft.auth",
                    "io.neurocache.raft.store",
                    "io.neurocache.raft.transport",
                    "io.neurocache.raft.server");

    @ArchTest
    static void packagesUseOnlyLowerOnes(JavaClasses classes) {
        for (int i = 0; i < PACKAGES.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(PACKAGES.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            PACKAGES.subList(i + 1, PACKAGES.size()).toArray(String[]::new))
                    .check(classes);
        }
    }

    @ArchTest
    static final ArchRule theLibraryDoesNotKnowWhatItReplicates =
            noClasses()
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("io.neurocache.cluster..", "io.neurocache.edge..");

    @ArchTest
    static final ArchRule theCoreIsPure =
            noClasses()
                    .that()
                    .resideInAPackage(CORE)
                    .should()
                    .dependOnClassesThat()
                    .resideOutsideOfPackages(
                            CORE,
                            "io.neurocache.base",
                            "java.lang..",
                            "java.util",
                            "java.util.function",
                            "java.util.random",
                            "java.util.stream",
                            "java.nio",
                            "java.nio.charset",
                            "org.jspecify..");

    @ArchTest
    static final ArchRule theCoreUsesNoFiles =
            noClasses()
                    .that()
                    .resideInAPackage(CORE)
                    .should()
                    .dependOnClassesThat()
                    .haveNameMatching(".*\\.(Preallocation|CFunction)");

    @ArchTest
    static final ArchRule theCoreReadsNoClock =
            noClasses()
                    .that()
                    .resideInAPackage(CORE)
                    .should()
                    .callMethod(System.class, "currentTimeMillis")
                    .orShould()
                    .callMethod(System.class, "nanoTime");

    @ArchTest
    static final ArchRule theCoreKnowsNoThread =
            noClasses()
                    .that()
                    .resideInAPackage(CORE)
                    .should()
                    .dependOnClassesThat()
                    .areAssignableTo(Thread.class);

    @ArchTest
    static final ArchRule theCoreDrawsOnlyFromWhatItIsGiven =
            noClasses()
                    .that()
                    .resideInAPackage(CORE)
                    .should()
                    .dependOnClassesThat()
                    .areAssignableTo(java.util.Random.class)
                    .orShould()
                    .dependOnClassesThat()
                    .areAssignableTo(java.util.SplittableRandom.class)
                    .orShould()
                    .callMethod(Math.class, "random");

    /** neuroctl uses the storage package to restore snapshots, but has no logging library. */
    @ArchTest
    static final ArchRule storageLogsNothing =
            noClasses()
                    .that()
                    .resideInAPackage("io.neurocache.raft.store")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("org.slf4j..");

    @ArchTest
    static final ArchRule nothingSleeps =
            noClasses().should().callMethod(Thread.class, "sleep", long.class);

    @ArchTest
    static final ArchRule nothingEndsTheProcess =
            noClasses().should().callMethod(System.class, "exit", int.class);
}
