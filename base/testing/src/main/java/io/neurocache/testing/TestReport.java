package io.neurocache.testing;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Test results parsed from the XML reports that Surefire, Failsafe, Vitest and Playwright write.
 *
 * <p>This class must depend only on the JDK, because {@code mvnw} compiles it into the Maven
 * extension in {@code .mvn/report} before any library has been downloaded.
 *
 * @param results one result for each test that ran or was skipped
 */
public record TestReport(List<Result> results) {
    private static final Pattern SEED = Pattern.compile("-Dseed=(\\d+)");
    private static final Pattern METHOD = Pattern.compile("(\\w+)([(\\[{].*)?", Pattern.DOTALL);

    /** The options that select tests or control the build, which a rerun does not inherit. */
    private static final Pattern BUILD_OPTION =
            Pattern.compile("test|it\\.test|groups|excludedGroups|quick|lint|(explore|maven)\\..*");

    /** A test pattern that consists of an optional package, a class and optional methods. */
    private static final Pattern CHOICE =
            Pattern.compile("(?:[\\w.*/]*[./])?([\\w*]+)(?:#([\\w*+]+))?");

    /**
     * The pseudo test names under which Surefire reports a failure in class-level setup or
     * teardown.
     */
    private static final Set<String> WHOLE_CLASS = Set.of("initializationError", "executionError");

    /**
     * The outcome of a test. Every constant except {@code PASSED} is named after the XML element
     * that reports it.
     */
    public enum Outcome {
        PASSED,
        FAILURE,
        ERROR,
        SKIPPED
    }

    /**
     * The result of one test.
     *
     * @param module the module's directory, relative to the project root
     * @param type the fully qualified name of the test class, or the file name for a dashboard test
     * @param name the name of the test method, possibly with parameters, or an empty string if the
     *     whole class failed
     * @param message the reason why the test failed or was skipped, or an empty string if it passed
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
         * Returns the command that reruns this test. A seed in the failure message takes precedence
         * over the build's {@code -Dseed}.
         *
         * @param isFull whether the test ran with {@code -Pfull}, which selects the longer version
         *     of each test
         * @param options the properties that were set with {@code -D}
         */
        public String command(boolean isFull, Map<?, ?> options) {
            if (module.equals("web")) {
                return "npm --prefix web run " + (isIntegration ? "e2e" : "test") + " -- " + type;
            }
            Matcher method = METHOD.matcher(name);
            Matcher seed = SEED.matcher(message);
            Map<Object, Object> repeated = new HashMap<>(options);
            if (seed.find()) {
                repeated.put("seed", seed.group(1));
            }
            return "./mvnw -Dquick%s -pl %s -am %s='%s%s'%s"
                    .formatted(
                            isFull ? " -Pfull" : "",
                            module,
                            isIntegration ? "verify -Dtest=None -Dit.test" : "test -Dtest",
                            type,
                            method.matches() ? "#" + method.group(1) : "",
                            toArguments(repeated));
        }

        private static String toArguments(Map<?, ?> options) {
            return options.entrySet().stream()
                    .filter(option -> !BUILD_OPTION.matcher(option.getKey().toString()).matches())
                    .map(option ->
                            " -D" + option.getKey() + "=" + quote(option.getValue().toString()))
                    .sorted()
                    .collect(Collectors.joining());
        }

        private static String quote(String value) {
            return value.matches("[\\w.,-]+") ? value : "'" + value.replace("'", "'\\''") + "'";
        }

        /**
         * Returns whether a Surefire pattern may have selected this test. Packages are ignored,
         * because ArchUnit's reports omit them. Exclusions and other advanced patterns are assumed
         * to match.
         */
        private boolean mayMatch(String pattern) {
            Matcher choice = CHOICE.matcher(pattern.replaceFirst("\\.(java|class)(?=#|$)", ""));
            if (!choice.matches()) {
                return true;
            }
            Matcher method = METHOD.matcher(name);
            String methods = choice.group(2);
            return type.matches("(.*\\.)?" + toRegex(choice.group(1)) + "(\\$.*)?")
                    && (methods == null
                            || !method.matches()
                            || method.group(1).matches(toRegex(methods)));
        }

        private static String toRegex(String glob) {
            return glob.replace("*", ".*").replace('+', '|');
        }
    }

    /**
     * Reads a module's test reports.
     *
     * @param project the root directory of the project
     * @param module the module's directory, relative to {@code project}
     * @param since the time at which the build started. Older reports are left over from earlier
     *     builds and are ignored.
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

    /** Returns a summary line with the number of tests per outcome, in Surefire's format. */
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
     * Returns an error message if one of the patterns in {@code -Dtest} or {@code -Dit.test} did
     * not match any test. Surefire's own check is not usable, because it applies to each module
     * separately and most modules contain none of the selected tests. {@code -Dtest=None} is
     * allowed together with {@code -Dit.test}.
     *
     * @param options the properties that were set with {@code -D}
     */
    public Optional<String> unmatchedChoice(Map<?, ?> options) {
        if (options.containsKey("skipTests")) {
            return Optional.empty();
        }
        Optional<String> integration =
                unmatched(options, "it.test", "verify", Result::isIntegration);
        boolean skipsUnitTests =
                options.containsKey("it.test")
                        && "None".equalsIgnoreCase(String.valueOf(options.get("test")));
        return skipsUnitTests
                ? integration
                : integration.or(
                        () -> unmatched(options, "test", "test", test -> !test.isIntegration()));
    }

    private Optional<String> unmatched(
            Map<?, ?> options, String option, String phase, Predicate<Result> kind) {
        return Stream.ofNullable(options.get(option))
                .flatMap(patterns -> Stream.of(String.valueOf(patterns).split(",")))
                .map(String::strip)
                .filter(pattern ->
                        results.stream().filter(kind).noneMatch(test -> test.mayMatch(pattern)))
                .findFirst()
                .map(pattern ->
                        "No tests matched -D%s=%s. Check the name, the modules (-pl) and the phase (%s)."
                                .formatted(option, pattern, phase));
    }

    /** Returns the results whose outcome is one of the given values. */
    public List<Result> with(Outcome... outcomes) {
        return results.stream().filter(test -> List.of(outcomes).contains(test.outcome())).toList();
    }

    /**
     * Lists the unit tests that took more than one second and the integration tests that took more
     * than five, slowest first. Slow tests do not fail the build, because timing depends on the
     * machine.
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
