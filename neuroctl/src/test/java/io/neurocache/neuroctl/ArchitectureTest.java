package io.neurocache.neuroctl;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Limits the dependencies of commands, because each class that is loaded delays the start. */
@Tag("long")
class ArchitectureTest {
    @Test
    void commandsDependNeitherOnNettyNorOnTheServer() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.netty..",
                        "org.slf4j..",
                        "io.neurocache.raft.server..",
                        "io.neurocache.raft.transport..",
                        "io.neurocache.raft.store..")
                .check(
                        new ClassFileImporter()
                                .withImportOption(new ImportOption.DoNotIncludeTests())
                                .withImportOption(location -> !location.contains("-tests.jar"))
                                .importPackages(
                                        "io.neurocache.neuroctl",
                                        "io.neurocache.cluster.client",
                                        "io.neurocache.cluster.protocol",
                                        "io.neurocache.raft.auth",
                                        "io.neurocache.raft.wire"));
    }
}
