package io.neurocache.predict;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The allowed dependencies between the packages of this module. */
@AnalyzeClasses(
        packages = "io.neurocache.predict",
        importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("long")
class ArchitectureTest {
    @ArchTest
    static final ArchRule policiesAreDeterministic =
            noClasses()
                    .that()
                    .resideInAPackage("io.neurocache.predict.eviction")
                    .should()
                    .dependOnClassesThat()
                    .resideOutsideOfPackages(
                            "io.neurocache.predict.eviction",
                            "io.neurocache.predict.agent",
                            "io.neurocache.base",
                            "io.neurocache.slab",
                            "java.lang..",
                            "java.util..",
                            "org.jspecify..")
                    .orShould()
                    .callMethod(System.class, "nanoTime")
                    .orShould()
                    .callMethod(System.class, "currentTimeMillis");

    @ArchTest
    static final ArchRule policiesDoNotUseThreads =
            noClasses()
                    .that()
                    .resideInAPackage("io.neurocache.predict.eviction")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("java.util.concurrent..")
                    .orShould()
                    .dependOnClassesThat()
                    .areAssignableTo(Thread.class);

    @ArchTest
    static final ArchRule warmingHasNoThreadsAndNoClock =
            noClasses()
                    .that()
                    .resideInAPackage("io.neurocache.predict.warm")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("java.util.concurrent..", "java.time..")
                    .orShould()
                    .dependOnClassesThat()
                    .belongToAnyOf(Thread.class, System.class);

    @ArchTest
    static final ArchRule predictionDependsOnNeitherHttpNorRaft =
            noClasses()
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.netty..", "io.neurocache.edge..", "io.neurocache.raft..");
}
