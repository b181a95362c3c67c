package io.neurocache.testing;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * The results of tests, read from the XML files that Surefire, Failsafe, Vitest and Playwright
 * write.
 *
 * <p>This class may use only the JDK, because {@code mvnw} compiles it into the Maven extension in
 * {@code .mvn/report} before any library has been downloaded.
 *
 * @param results one result for each test that ran or was skipped
 */
public record TestReport(List<Result> results) {
    private static final Pattern SEED = Pattern.compile("-Dseed=\\d+");
    private static final Pattern METHOD = Pattern.compile("(\\w+)([(\\[{].*)?", Pattern.DOTALL);

    /** Surefire reports a failure before or after all tests of a class under these names. */
    private static final Set<String> WHOLE_CLASS = Set.of("initializationError", "executionError");

    /** How a test ended. Except for the first, these are the names of elements in a report. */
    public enum Outcome {
        PASSED,
        FAILURE,
        ERROR,
        SKIPPED
    }

    /**
     * The result of one test.
     *
     * @param module the module's directory, relative to the project
     * @param type the qualified name of the test's class, or the file of a dashboard test
     * @param name the test's method, possibly with parameters; empty if the class failed as a whole
     * @param message why the test failed or was skipped; empty if it passed
     */
    public record Result(
            String module,
            boolean isIntegration,
            String type,
            String name,
            double seconds,
            Outcome outcome,
            String message) {

        /**
         * Returns the command that runs this test again, with the seed that made it fail.
         *
         * @param isFull whether the test ran with {@code -Pfull}, which selects its long form
         */
        public String command(boolean isFull) {
            if (module.equals("web")) {
                return "npm --prefix web run " + (isIntegration ? "e2e" : "test") + " -- " + type;
            }
            Matcher method = METHOD.matcher(name);
            Matcher seed = SEED.matcher(message);
            return "./mvnw -Dquick%s -pl %s -am %s='%s%s'%s"
                    .formatted(
                            isFull ? " -Pfull" : "",
                            module,
                            isIntegration ? "verify -Dtest=None -Dit.test" : "test -Dtest",
                            type,
                            method.matches() ? "#" + method.group(1) : "",
                            seed.find() ? " " + seed.group() : "");
        }
    }

    /**
     * Reads the reports of one module.
     *
     * @param project the root directory of the project
     * @param module the module's directory, relative to {@code project}
     * @param since the start of the build; older files are left from earlier builds and are ignored
     * @throws IOException if a report cannot be read or is not well-formed
     */
    public static TestReport read(Path project, String module, Instant since) throws IOException {
        List<Result> results = new ArrayList<>();
        for (String runner : List.of("surefire", "failsafe")) {
            Path directory = project.resolve(module).resolve("target/" + runner + "-reports");
            if (!Files.isDirectory(directory)) {
                continue;
            }
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "TEST-*.xml")) {
                for (Path file : files) {
                    if (Files.getLastModifiedTime(file).toInstant().isAfter(since)) {
                        NodeList tests = testsIn(file);
                        for (int i = 0; i < tests.getLength(); i++) {
                            Element test = (Element) tests.item(i);
                            results.add(result(module, runner.equals("failsafe"), test));
                        }
                    }
                }
            }
        }
        return new TestReport(results);
    }

    /** Returns the number of tests by outcome, in Surefire's format. */
    public String counts() {
        return String.format(
                Locale.ROOT,
                "Tests run: %d, Failures: %d, Errors: %d, Skipped: %d",
                results.size(),
                with(Outcome.FAILURE).size(),
                with(Outcome.ERROR).size(),
                with(Outcome.SKIPPED).size());
    }

    /**
     * Returns an error message if the command line chose tests and none of them ran. Surefire can
     * only check this for each module, and most modules of a build contain none of the chosen
     * tests.
     *
     * @param options the properties that were set with {@code -D}
     */
    public Optional<String> unmatchedChoice(Map<?, ?> options) {
        boolean isIntegration = options.containsKey("it.test");
        String option = isIntegration ? "it.test" : "test";
        boolean hasRun = results.stream().anyMatch(test -> test.isIntegration() || !isIntegration);
        if (hasRun || !options.containsKey(option) || options.containsKey("skipTests")) {
            return Optional.empty();
        }
        return Optional.of(
                "No test has run for -D%s=%s. Check the name, the modules (-pl) and the phase (%s)."
                        .formatted(option, options.get(option), isIntegration ? "verify" : "test"));
    }

    /** Returns the tests that have one of the outcomes. */
    public List<Result> with(Outcome... outcomes) {
        return results.stream().filter(test -> List.of(outcomes).contains(test.outcome())).toList();
    }

    /**
     * Returns a line for each unit test above one second and each integration test above five, the
     * slowest first. They do not fail the build, because their time depends on the machine.
     */
    public List<String> slowTests() {
        return results.stream()
                .filter(test -> test.seconds() > (test.isIntegration() ? 5 : 1))
                .sorted(Comparator.comparingDouble(Result::seconds).reversed())
                .map(test ->
                        String.format(
                                Locale.ROOT,
                                "%6.1f s  %s#%s",
                                test.seconds(),
                                test.type(),
                                test.name()))
                .toList();
    }

    private static NodeList testsIn(Path file) throws IOException {
        try {
            return DocumentBuilderFactory.newDefaultInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getElementsByTagName("testcase");
        } catch (SAXException | ParserConfigurationException e) {
            throw new IOException(file + " is not a test report: " + e.getMessage(), e);
        }
    }

    private static Result result(String module, boolean isIntegration, Element test) {
        Outcome outcome = Outcome.PASSED;
        String message = "";
        for (Outcome each : List.of(Outcome.SKIPPED, Outcome.ERROR, Outcome.FAILURE)) {
            String tag = each.name().toLowerCase(Locale.ROOT);
            if (test.getElementsByTagName(tag).item(0) instanceof Element element) {
                outcome = each;
                message = element.getAttribute("message");
            }
        }
        String name = test.getAttribute("name");
        String time = test.getAttribute("time");
        return new Result(
                module,
                isIntegration,
                test.getAttribute("classname"),
                WHOLE_CLASS.contains(name) ? "" : name,
                time.isEmpty() ? 0 : Double.parseDouble(time),
                outcome,
                message);
    }
}
