package io.neurocache.slab;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ArchitectureTest {
    private static final JavaClasses MAIN =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("io.neurocache.base", "io.neurocache.slab");

    private static final JavaClasses TESTS =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.OnlyIncludeTests())
                    .importPackages("io.neurocache.slab");

    @Test
    void slabUsesOnlyTheJdk() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.neurocache.base..",
                        "io.neurocache.slab..",
                        "com.sun.management",
                        "java..",
                        "javax.crypto..",
                        "javax.net.ssl",
                        "javax.security.auth.x500",
                        "org.jspecify..")
                .check(MAIN);
    }

    @Test
    void slabStartsNoThreadAndReadsNoProperty() {
        noClasses().should().callMethod(Thread.class, "start").check(MAIN);
        noClasses().should().callMethod(System.class, "getProperty", String.class).check(MAIN);
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.util.logging..")
                .check(MAIN);
    }

    @Test
    void restrictsSegmentAccessAndNativeCalls() {
        noClasses()
                .that()
                .doNotHaveSimpleName("MappedMemory")
                .and()
                .doNotHaveSimpleName("OffHeapTable")
                .and()
                .doNotHaveSimpleName("VirtualMemory")
                .should()
                .callMethodWhere(
                        com.tngtech.archunit.core.domain.JavaCall.Predicates.target(
                                        com.tngtech.archunit.core.domain.properties.HasOwner
                                                .Predicates.With.owner(
                                                com.tngtech.archunit.core.domain.JavaClass
                                                        .Predicates.type(
                                                        java.lang.foreign.MemorySegment.class)))
                                .and(
                                        com.tngtech.archunit.core.domain.JavaCall.Predicates.target(
                                                com.tngtech.archunit.core.domain.properties.HasName
                                                        .Predicates.nameMatching(
                                                        "get|set|copy|fill|reinterpret|.*AtIndex"))))
                .check(MAIN);
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(CFunction|Preallocation|VirtualMemory)")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.(Linker|CFunction)")
                .check(MAIN);
    }

    @Test
    void noTestSleeps() {
        noClasses().should().callMethod(Thread.class, "sleep", long.class).check(TESTS);
    }
}
