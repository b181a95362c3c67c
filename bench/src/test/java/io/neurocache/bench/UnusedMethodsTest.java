package io.neurocache.bench;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasParameterTypes;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that production code has no methods that are unused or are called only by tests. This
 * module is built last, so the test can read the class files of all others. Error Prone finds only
 * unused private methods.
 *
 * <p>The rule looks for a caller, so it misses unused methods that call each other, and it tells
 * overloads apart only by the number of their parameters.
 */
@Tag("long")
class UnusedMethodsTest {
    /** The methods that may exist only for tests, because those tests have no alternative. */
    private static final Set<String> EXCEPTIONS =
            Set.of(
                    // Every edge test ends with a check for leaked fills and slab objects.
                    "CacheInspector.inUse",
                    // The simulations check Raft's invariants after each step.
                    "RaftNode.votedFor",
                    // The simulations run the log writer without its thread.
                    "Writer.idleNanos",
                    "LogWriter.idleNanos",
                    // The trainer's tests compare the handwritten gradient with PyTorch's.
                    "Ppo.lossGradient",
                    // Audits walk the internal structures.
                    "BPlusTree.root",
                    "Pages.inUse",
                    // These expose memory limits that tests cannot observe in any other way.
                    "LogTail.capacity",
                    "PendingHandshakes.size",
                    "PendingWrites.waiting",
                    "SessionTable.bytes");

    private static final Path PROJECT = Path.of("..");
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
    private static final String TRAINER = "predict/trainer";
    private static final String TEST_SUPPORT = "base/testing";

    @Test
    void everyMethodHasACallerInMainCode() throws IOException {
        JavaClasses classes = importMainClasses();
        Set<String> calls =
                classes.stream()
                        .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                        .map(call ->
                                signature(call.getTargetOwner(), call.getName(), call.getTarget()))
                        .collect(toSet());
        Set<String> namesInTrainer = namesInUnbuiltTrainer();

        Stream<String> unused =
                classes.stream()
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method -> !isEntryPoint(method) && !isCalled(method, calls))
                        .filter(method ->
                                !(isVisibleToTrainer(method)
                                        && namesInTrainer.contains(method.getName())))
                        .map(method -> method.getOwner().getSimpleName() + "." + method.getName());

        assertThat(unused)
                .as("methods that no program calls; delete them, or move them to the tests")
                .hasSameElementsAs(EXCEPTIONS);
    }

    private static String signature(JavaClass owner, String name, HasParameterTypes method) {
        return owner.getName() + "." + name + "/" + method.getRawParameterTypes().size();
    }

    /**
     * Returns whether a method is called. Calls through a supertype or subtype count, and a library
     * is assumed to call the methods that it declares.
     */
    private static boolean isCalled(JavaMethod method, Set<String> calls) {
        JavaClass owner = method.getOwner();
        return Stream.concat(Stream.of(owner), owner.getAllSubclasses().stream())
                .flatMap(type -> type.getAllClassesSelfIsAssignableTo().stream())
                .anyMatch(type ->
                        type.getName().startsWith("io.neurocache.")
                                ? calls.contains(signature(type, method.getName(), method))
                                : declares(type, method.getName()));
    }

    private static boolean declares(JavaClass type, String name) {
        return type.getMethods().stream().anyMatch(method -> method.getName().equals(name));
    }

    /** Returns whether the JVM, picocli or Jackson may call a method, or the compiler wrote it. */
    private static boolean isEntryPoint(JavaMethod method) {
        JavaClass owner = method.getOwner();
        String name = method.getName();
        return name.equals("main")
                || method.getModifiers().contains(JavaModifier.SYNTHETIC)
                || (owner.isEnum() && name.equals("values"))
                || (owner.isRecord() && owner.tryGetField(name).isPresent())
                || owner.isAnnotation()
                || !method.getAnnotations().isEmpty();
    }

    private static boolean isVisibleToTrainer(JavaMethod method) {
        return method.getFullName().matches("io\\.neurocache\\.(base|predict).*");
    }

    /**
     * Only {@code -Pfull} builds the trainer. In other builds, every name in the trainer's source
     * files counts as a call.
     */
    private static Set<String> namesInUnbuiltTrainer() throws IOException {
        Set<String> names = new HashSet<>();
        if (!isBuilt(TRAINER)) {
            try (Stream<Path> files = Files.walk(PROJECT.resolve(TRAINER + "/src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    names.addAll(List.of(Files.readString(file).split("\\W+")));
                }
            }
        }
        return names;
    }

    private static boolean isBuilt(String module) {
        return !module.equals(TRAINER) || Boolean.getBoolean("trainer.built");
    }

    private static JavaClasses importMainClasses() throws IOException {
        List<Path> folders =
                MODULE.matcher(Files.readString(PROJECT.resolve("pom.xml")))
                        .results()
                        .map(match -> match.group(1))
                        .filter(module -> isBuilt(module) && !module.equals(TEST_SUPPORT))
                        .map(module -> PROJECT.resolve(module + "/target/classes"))
                        .toList();
        return new ClassFileImporter().importPaths(folders);
    }
}
