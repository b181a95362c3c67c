package io.neurocache.edge.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FieldKindTest {
    @ParameterizedTest
    @CsvSource({
        "user-agent, DIAGNOSTIC HARMLESS SECRET PLAIN LOWER_CASE TOKEN",
        "Keep-Alive, HOP_BY_HOP CONNECTION PLAIN TOKEN",
        "Keep_Alive, HOP_BY_HOP TOKEN",
        "HOST, NOT_SHARED FRAMING PLAIN TOKEN",
        "x.real_ip, ADDRESS CLAIM LOWER_CASE TOKEN",
        "X-Forwarded-User-With-A-Name-That-Is-Too-Long-To-Be-Kept, CLAIM ABOUT_USER SECRET PLAIN"
                + " TOKEN",
        "HX-Request, SELECTOR PLAIN TOKEN",
        "a b, LOWER_CASE",
    })
    void classifiesHeadersByName(String name, String kinds) {
        for (int use = 0; use < 2; use++) {
            Field line = new Field(name, "");
            assertEquals(
                    kinds,
                    Arrays.stream(FieldKind.values())
                            .filter(line::is)
                            .map(FieldKind::name)
                            .collect(Collectors.joining(" ")));
        }
    }

    @Test
    void namesAreStillRecognizedInAFloodOfOthers() {
        for (int i = 0; i < 2_000; i++) {
            assertTrue(FieldKind.CLAIM.includes("CF-" + i));
            assertFalse(FieldKind.CLAIM.includes("C" + i));
        }
    }

    @Test
    void aBuilderDoesNotChangeItsEarlierResults() {
        Fields.Builder builder = Fields.builder().add("A", "1").add("B", "2");
        Fields first = builder.build();
        Fields second = builder.add("C", "3").build();

        assertEquals(Fields.of("B", "2", "C", "3", "a", "4"), builder.set("a", "4").build());
        assertEquals(Fields.of("A", "1", "B", "2"), first);
        assertEquals(Fields.of("A", "1", "B", "2", "C", "3"), second);
        assertFalse(first.contains("C"), first::toString);
    }
}
