package io.neurocache.neurod.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.docs.MarkdownFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Reads every {@code yaml} example of the documentation as the daemon would. */
class DocumentedFilesTest {
    @TempDir Path directory;

    private record Example(Path document, int number, List<String> lines) {
        boolean isOfOrigins() {
            return lines.stream()
                    .anyMatch(line -> line.matches("(sites|origins|private-uploads):.*"));
        }
    }

    private static List<Example> examples() throws IOException {
        List<Example> examples = new ArrayList<>();
        for (Path document : MarkdownFiles.all()) {
            for (List<String> lines : MarkdownFiles.blocks(document, "yaml")) {
                // Skip the Compose file, which the packaging tests cover.
                if (!lines.getFirst().equals("services:")) {
                    examples.add(new Example(document, examples.size(), lines));
                }
            }
        }
        return examples;
    }

    @TestFactory
    Stream<DynamicTest> everyExampleIsAccepted() throws IOException {
        return examples().stream()
                .map(example ->
                        DynamicTest.dynamicTest(
                                MarkdownFiles.PROJECT.relativize(example.document())
                                        + ": "
                                        + example.lines().getFirst(),
                                () -> read(example)));
    }

    private void read(Example example) throws Exception {
        Path file =
                Files.write(
                        directory.resolve("example-" + example.number() + ".yaml"),
                        example.lines());
        if (example.isOfOrigins()) {
            // The files and folders that the examples name do not exist here.
            assertThat(TestOrigins.read(file).rulesThatCannotMatch()).isEmpty();
        } else {
            NodesFileTest.read(file);
        }
        String schema = example.isOfOrigins() ? "origins" : "nodes";
        assertEquals(List.of(), FileSchemaTest.schemaErrors(schema, Files.readString(file)));
    }

    @Test
    void theReferenceHasEveryKeyOfARouteOrSite() throws IOException {
        assertThat(DocumentedKeys.of("origins.yaml").keySet())
                .containsAll(RuleReader.routeKeys("path", "pattern", "exact"))
                .containsAll(SitesReader.SITE_KEYS);
    }

    @Test
    void bothFilesHaveExamples() throws IOException {
        List<Example> examples = examples();
        assertTrue(examples.stream().anyMatch(Example::isOfOrigins));
        assertTrue(examples.stream().anyMatch(example -> !example.isOfOrigins()));
    }
}
