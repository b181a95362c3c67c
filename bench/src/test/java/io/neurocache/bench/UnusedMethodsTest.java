package io.neurocache.bench;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.bench.CallGraph.Method;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.constant.ConstantDescs;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Main code has no method that nothing calls, or only tests. This module is built last, so the test
 * can read the class files of all others. {@link CallGraph} has the rules for entry points.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnusedMethodsTest {
    /** Methods for tests that cannot check the same in another way. What they call is allowed. */
    private static final Set<String> EXCEPTIONS =
            Set.of(
                    // Each test of an edge ends with a check for leaked fills and slab objects.
                    "CacheInspector.inUse",
                    // The simulations check Raft's invariants after each step.
                    "RaftNode.persistedIndex",
                    "RaftNode.votedFor",
                    // The simulations run the log writer without its thread.
                    "Disk$Writer.idleNanos",
                    // Audits walk the internal structures.
                    "BPlusTree.root",
                    "Pages.inUse",
                    // Limits on memory, which have no other visible effect.

                    "LogTail.capacity",
                    "PendingHandshakes.size",
                    "PendingWrites.waiting",
                    "SessionTable.bytes");

    private static final Path PROJECT = Path.of("..");
    private static final Pattern MODULE = Pattern.compile("<module>(.*?)</module>");
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final String TRAINER = "predict/trainer";
    private static final String TEST_SUPPORT = "base/testing";

    /** Only {@code -Pfull} builds the trainer. Otherwise each name in its sources is a call. */
    private final Set<String> namesInTrainer = new HashSet<>();

    private CallGraph graph = new CallGraph(List.of());

    @BeforeAll
    void readAllModules() throws IOException, URISyntaxException {
        String pom = Files.readString(PROJECT.resolve("pom.xml"));
        List<ClassModel> classes = new ArrayList<>();
        for (String module : MODULE.matcher(pom).results().map(each -> each.group(1)).toList()) {
            Path sources = PROJECT.resolve(module).resolve("src/main/java");
            if (module.equals(TRAINER) && !Boolean.getBoolean("trainer.built")) {
                for (Path file : files(sources, ".java")) {
                    WORD.matcher(Files.readString(file))
                            .results()
                            .map(MatchResult::group)
                            .forEach(namesInTrainer::add);
                }
            } else if (Files.exists(sources) && !module.equals(TEST_SUPPORT)) {
                for (Path file : files(classesOf(module).resolve("io"), ".class")) {
                    classes.add(ClassFile.of().parse(file));
                }
            }
        }
        graph = new CallGraph(classes);
    }

    @Test
    void everyMethodIsReachableFromAProgram() {
        List<Method> unused =
                graph.unreachable(method ->
                        EXCEPTIONS.contains(method.shortName()) || isNamedInTrainer(method));

        assertTrue(
                unused.isEmpty(),
                () ->
                        "No program calls these. Delete them, or move them to the tests:\n"
                                + unused.stream()
                                        .map(Method::toString)
                                        .sorted()
                                        .collect(joining("\n")));
    }

    @Test
    void everyExceptionIsStillNeeded() {
        Set<String> unused =
                graph.unreachable(_ -> false).stream().map(Method::shortName).collect(toSet());

        assertEquals(
                List.of(), EXCEPTIONS.stream().filter(name -> !unused.contains(name)).toList());
    }

    private boolean isNamedInTrainer(Method method) {
        String type = method.owner().displayName().replaceFirst(".*\\$", "");
        boolean isConstructor = method.name().equals(ConstantDescs.INIT_NAME);
        return method.owner().packageName().matches("io\\.neurocache\\.(base|predict).*")
                && namesInTrainer.contains(isConstructor ? type : method.name());
    }

    /** Returns a module's main classes of this build. */
    private static Path classesOf(String module) throws URISyntaxException {
        Path tests =
                Path.of(
                        UnusedMethodsTest.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        return tests.resolve("../../..").normalize().resolve(module).resolve("target/classes");
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
