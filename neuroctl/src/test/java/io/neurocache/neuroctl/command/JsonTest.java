package io.neurocache.neuroctl.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTest {
    private record Inner(String shortName, List<Integer> ids) {}

    private record Outer(
            double ratio, double unknown, @Nullable String absent, Inner first, List<Inner> all) {}

    private static final Outer VALUE =
            new Outer(
                    0.123456,
                    Double.NaN,
                    null,
                    new Inner("a\n\u009b", List.of()),
                    List.of(new Inner("b", List.of(1, 2))));

    @Test
    void jsonHasRoundedNumbersAndNoControlCharacters() throws IOException {
        assertEquals(
                "{\"ratio\":0.1235,\"unknown\":null,\"first\":{\"short_name\":\"a\\n\\u009b\",\"ids\":[]},\"all\":[{\"short_name\":\"b\",\"ids\":[1,2]}]}",
                Json.line(VALUE));
    }

    @Test
    void yamlNestsObjectsAndLists() throws IOException {
        assertEquals(
                """
                ratio: 0.1235
                unknown: null
                first:
                  short_name: "a\\n\\u009b"
                  ids: []
                all:
                - short_name: "b"
                  ids:
                  - 1
                  - 2
                """,
                Json.yaml(VALUE));
    }
}
