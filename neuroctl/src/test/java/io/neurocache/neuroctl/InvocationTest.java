package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neuroctl.cache.CachePurgeCommand;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.GlobalOptions;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

class InvocationTest {
    @Command(name = "some-test run")
    static final class Sample implements Action {
        @Parameters(index = "0", paramLabel = "KEY")
        String key = "";

        @Parameters(index = "1..*", paramLabel = "VALUE")
        List<String> values = List.of();

        @Option(names = {"-w", "--watch"})
        boolean isWatching;

        @Option(
                names = {"-n", "--count"},
                paramLabel = "N")
        int count;

        @Option(names = "--tag", paramLabel = "T")
        List<String> tags = List.of();

        @Override
        public void run(Io io) {}
    }

    private static <T extends Action> T parse(Class<T> type, String... words)
            throws CommandException {
        CommandSpec global = CommandSpec.forAnnotatedObject(new GlobalOptions());
        return type.cast(new Invocation("", List.of(words), global).parse(type).getCommand());
    }

    @Test
    void globalOptionsMayPrecedeOrSplitTheCommand() {
        List<String> line = List.of("--endpoints", "get", "-q", "cache", "-o", "name", "ls", "a");
        Invocation invocation = Invocation.of(line, new GlobalOptions());
        assertEquals("cache ls", invocation.name());
        assertEquals(List.of("--endpoints", "get", "-q", "-o", "name", "a"), invocation.rest());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get --json",
                "--json stats",
                "get a --nonsense -o json",
                "get -qojson",
                "get --color=pink --output=JSON",
                "get a --json --timeout",
                "put a @/no/such/file --json"
            })
    void errorsAreJsonIfTheOutputIs(String line) throws IOException {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Neuroctl program =
                TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        OutputStream.nullOutputStream(),
                        new PrintStream(err, true, UTF_8),
                        Io.Terminals.of(""),
                        Map.of());

        int exitCode = program.run(List.of(line.split(" ")));

        JsonNode error = Json.parse(err.toString(UTF_8));
        assertThat(error.path("exit_code").asInt()).isEqualTo(exitCode).isNotZero();
        assertThat(error.path("error").asString()).isNotBlank();
        assertThat(error.path("hint").asString()).isNotBlank();
    }

    @ParameterizedTest
    @ValueSource(strings = {"get json", "put a -- --json", "get -o yaml", "get -o"})
    void otherArgumentsDoNotAskForJson(String line) {
        assertThat(Invocation.asksForJson(List.of(line.split(" ")))).isFalse();
    }

    @Test
    void optionsMayBeAnywhere() throws Exception {
        Sample sample =
                parse(
                        Sample.class,
                        "--tag",
                        "a",
                        "key",
                        "-wn20",
                        "--tag=b=c",
                        "-5",
                        "-",
                        "--",
                        "-w");
        assertEquals("key", sample.key);
        assertEquals(List.of("-5", "-", "-w"), sample.values);
        assertEquals(List.of("a", "b=c"), sample.tags);
        assertEquals(20, sample.count);
        assertTrue(sample.isWatching);
    }

    @ParameterizedTest
    @ValueSource(strings = {"@pom.xml", "@@a", "${sys:user.home}", "\"a\"", "a,b", ""})
    void valuesArriveUnchanged(String value) throws Exception {
        Sample sample = parse(Sample.class, value, "--tag", value);
        assertEquals(value, sample.key);
        assertEquals(List.of(value), sample.tags);
    }

    @Test
    void aHintNeverMakesACommandAffectEverything() {
        for (String option : List.of("--url", "--al", "--yess")) {
            CommandException e =
                    assertThrows(
                            CommandException.class,
                            () -> parse(CachePurgeCommand.class, option, "x"));
            assertEquals("unknown option \"" + option + "\"", e.getMessage());
            assertThat(e.hint()).doesNotContain("--all").doesNotContain("--yes");
        }
    }

    @Test
    void doubleDashEndsOptions() {
        assertEquals(
                "get", Invocation.of(List.of("get", "--", "--prefix"), new GlobalOptions()).name());
    }

    @Test
    void subcommandIsNotMistakenForAKeyCommand() {
        Invocation invocation = Invocation.of(List.of("cache", "delete"), new GlobalOptions());
        assertEquals("run neuroctl help to list the commands", invocation.unknownCommand().hint());
    }

    @ParameterizedTest
    @CsvSource({
        "'', KEY is missing",
        "k --count, --count requires a value: N",
        "k --tag --watch, --tag requires a value: T",
        "-x, 'unknown option \"-x\"'",
        "k --count x, '--count must be an integer, not \"x\"'",
        "k -o xml, '--output must be table, json, yaml, raw or name, not \"xml\"'",
        "k -hx3, 'unknown option \"-x3\"'",
        "k --watch=1, --watch does not take a value",
        "k --cuont 3, 'unknown option \"--cuont\"'",
        "k -wx, 'unknown option \"-x\"'"
    })
    void errorsNameTheOffendingArgument(String line, String message) {
        String[] words = line.isEmpty() ? new String[0] : line.split(" ");
        CommandException e = assertThrows(CommandException.class, () -> parse(Sample.class, words));
        assertEquals(message, e.getMessage());
        assertEquals(ExitCode.USAGE, e.exitCode());
    }
}
