package io.neurocache.neurod.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Files of the reference that tests generate from the code. */
public final class Generated {
    private Generated() {}

    /** Asserts that a file in docs/reference has some content. {@code -Dupdate=true} writes it. */
    public static void assertFile(String name, JsonNode content) throws IOException {
        DefaultPrettyPrinter printer =
                new DefaultPrettyPrinter(
                                Separators.createDefaultInstance()
                                        .withObjectNameValueSpacing(Separators.Spacing.AFTER))
                        .withObjectIndenter(new DefaultIndenter("  ", "\n"));
        assertText(
                name, new ObjectMapper().writer().with(printer).writeValueAsString(content) + "\n");
    }

    /** Works like {@link #assertFile} for a text. */
    public static void assertText(String name, String text) throws IOException {
        Path file = Path.of("../docs/reference", name);
        if (Boolean.getBoolean("update")) {
            Files.writeString(file, text);
        }
        assertEquals(text, Files.readString(file), name + ": run this test with -Dupdate=true");
    }
}
