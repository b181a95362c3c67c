package io.neurocache.neurod;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Limits for the whole project. */
class ArchitectureTest {
    private static final JavaClasses PRODUCT =
            new ClassFileImporter()
                    .withImportOption(location -> !location.contains("test"))
                    .importPackages("io.neurocache");
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final Set<String> NOT_SOURCES = Set.of("target", "node_modules", "dist", "test");
    private static final int MAX_LINES = 800;
    private static final int MAX_ARGUMENTS = 6;

    @Test
    void noFileIsLongerThanTheLimit() throws IOException {
        Map<String, Integer> tooLong = lines();
        tooLong.values().removeIf(lines -> lines <= MAX_LINES);
        assertEquals(Map.of(), tooLong, "split these files");
    }

    private static Map<String, Integer> lines() throws IOException {
        Map<String, Integer> lines = new TreeMap<>();
        Files.walkFileTree(
                PROJECT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path folder, BasicFileAttributes attributes) {
                        String name = folder.getFileName().toString();
                        boolean isLeftOut = NOT_SOURCES.contains(name) || name.startsWith(".");
                        return isLeftOut && !folder.equals(PROJECT)
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        String name = PROJECT.relativize(file).toString();
                        if (name.matches(".*\\.(java|tsx?)") && !name.contains(".gen.")) {
                            lines.put(name, Files.readAllLines(file).size());
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return lines;
    }

    /** Records are data. The compiler adds arguments for enums and for inner and local classes. */
    @Test
    void noConstructorTakesMoreThanSixArguments() {
        Set<String> tooMany = new TreeSet<>();
        for (JavaClass type :
                PRODUCT.that(
                        resideInAnyPackage(
                                "io.neurocache.edge..",
                                "io.neurocache.neurod..",
                                "io.neurocache.predict..",
                                "io.neurocache.slab.."))) {
            int max = MAX_ARGUMENTS + (type.isEnum() ? 2 : type.isInnerClass() ? 1 : 0);
            boolean isExempt = type.isRecord() || type.isAnonymousClass() || type.isLocalClass();
            if (!isExempt
                    && type.getConstructors().stream()
                            .anyMatch(each -> each.getRawParameterTypes().size() > max)) {
                tooMany.add(type.getName());
            }
        }
        assertEquals(Set.of(), tooMany, "group their arguments, or let them create their parts");
    }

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
