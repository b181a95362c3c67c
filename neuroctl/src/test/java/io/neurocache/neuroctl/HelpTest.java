package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.neuroctl.command.Io;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares every help text with its file. {@code -Dneuroctl.help=write} updates the files; review
 * the diff.
 */
class HelpTest {
    private static final Path FILES = Path.of("src/test/resources/help");

    static Stream<String> commands() {
        List<String> names = Commands.all().map(Commands::name).toList();
        Stream<String> groups =
                names.stream()
                        .filter(name -> name.contains(" "))
                        .map(name -> name.substring(0, name.indexOf(' ')))
                        .distinct();
        return Stream.of(Stream.of(""), groups, names.stream()).flatMap(each -> each);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void helpMatchesItsFile(String command) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> words =
                Stream.concat(Stream.of(command.split(" ")), Stream.of("--help"))
                        .filter(word -> !word.isEmpty())
                        .toList();
        int code =
                new Neuroctl(
                                InputStream.nullInputStream(),
                                out,
                                new PrintStream(out),
                                Io.Terminals.NONE,
                                Map.of())
                        .run(words);
        assertEquals(0, code);
        String name = command.isEmpty() ? "neuroctl" : command.replace(' ', '-');
        Path file = FILES.resolve(name + ".txt");
        if ("write".equals(System.getProperty("neuroctl.help"))) {
            Files.createDirectories(FILES);
            Files.writeString(file, out.toString(UTF_8));
        }
        assertEquals(Files.readString(file), out.toString(UTF_8));
        assertThat(out.toString(UTF_8)).as(command).contains("Examples:\n  neuroctl ");
    }
}
