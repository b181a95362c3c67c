package io.neurocache.neuroctl;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the subcommands that our messages recommend, such as "site set", exist. */
class HintsTest {
    @ParameterizedTest
    @ValueSource(strings = {"neuroctl", "neurod", "raft/cluster", "raft/library"})
    void recommendedSubcommandsExist(String module) throws IOException {
        List<String> commands = Commands.all().map(Commands::name).toList();
        String groups =
                commands.stream()
                        .filter(name -> name.contains(" "))
                        .map(name -> name.substring(0, name.indexOf(' ')))
                        .collect(joining("|"));
        Pattern hint = Pattern.compile("neuroctl ((?:" + groups + ") [a-z][a-z-]*)");

        List<String> recommended = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hint.matcher(Files.readString(file))
                        .results()
                        .forEach(match -> recommended.add(match.group(1)));
            }
        }

        assertThat(recommended).isNotEmpty().isSubsetOf(commands);
    }
}
