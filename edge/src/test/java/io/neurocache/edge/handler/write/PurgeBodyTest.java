package io.neurocache.edge.handler.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.testing.LinearTime;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PurgeBodyTest {
    private static PurgeBody read(String body) {
        return PurgeBody.read(body.getBytes(StandardCharsets.UTF_8));
    }

    private static Purge accepted(String body) {
        var purge = read(body);
        return new Purge(purge.target(), purge.names(), purge.isSoft());
    }

    private static String rejected(String body) {
        return String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> read(body), body).getMessage());
    }

    @Test
    void eachTargetIsParsed() {
        assertEquals(
                new Purge(Target.KEYS, List.of("a", "b/c?d=%20"), false),
                accepted("{\"keys\":[\"a\",\"b/c?d=%20\"]}"));
        assertEquals(
                new Purge(Target.PREFIX, List.of("img/"), true),
                accepted(" {\"prefix\":\"img/\", \"soft\":true} "));
        assertEquals(
                new Purge(Target.TAGS, List.of("release 7"), false),
                accepted("{\"soft\":false,\"tags\":[\"release 7\"]}"));
        assertEquals(new Purge(Target.ALL, List.of(), false), accepted("{\"all\":true}"));
    }

    /** The JSON parser would otherwise keep the long name in memory. */
    @Test
    void aLongFieldNameIsNotRead() {
        assertThat(rejected("{\"" + "a".repeat(600) + "\":1}")).contains("Name length");
    }

    @Test
    void urlsAreNormalized() {
        assertEquals(
                List.of("//shop.example/a", "//shop.example/a", "//shop.example/a", "a//b"),
                accepted(
                                "{\"keys\":[\"https://shop.example/a\",\"HTTP://Shop.example.:80/a\","
                                    + "\"//shop.example:443/a\",\"a//b\"]}")
                        .names());
        assertEquals(
                new Purge(Target.PREFIX, List.of("//shop.example/img/"), false),
                accepted("{\"prefix\":\"https://shop.example/img/\"}"));
        assertEquals(
                new Purge(Target.TAGS, List.of("//shop"), false),
                accepted("{\"tags\":[\"//shop\"]}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            value = {
                "|The body must be a JSON object with \"keys\", \"prefix\", \"pages\", \"tags\" or"
                        + " \"all\".",
                "[]|The body must be a JSON object",
                "\"all\"|The body must be a JSON object",
                "{}|Nothing to purge",
                "{\"soft\":true}|Nothing to purge",
                "{\"key\":[\"a\"]}|Unknown field \"key\"",
                "{\"keys\":[\"a\"],\"tags\":[\"b\"]}|Use only one of",
                "{\"all\":true,\"prefix\":\"a\"}|Use only one of",
                "{\"keys\":[\"a\"],\"keys\":[\"b\"]}|Duplicate field \"keys\".",
                "{\"all\":true,\"soft\":true,\"soft\":true}|Duplicate field \"soft\".",
                "{\"keys\":[]}|\"keys\" is empty.",
                "{\"keys\":\"a\"}|\"keys\" must be a list of strings.",
                "{\"keys\":null}|\"keys\" must be a list of strings.",
                "{\"keys\":[1]}|\"keys\" must contain strings.",
                "{\"keys\":[[\"a\"]]}|\"keys\" must contain strings.",
                "{\"keys\":[\"a\",\"\"]}|\"keys\" contains an empty string.",
                "{\"tags\":[\"\"]}|\"tags\" contains an empty string.",
                "{\"prefix\":\"\"}|\"prefix\" is empty.",
                "{\"prefix\":[\"a\"]}|\"prefix\" must be a string.",
                "{\"all\":false}|\"all\" must be true or omitted.",
                "{\"all\":1}|\"all\" must be true or false.",
                "{\"all\":true,\"soft\":\"yes\"}|\"soft\" must be true or false.",
                "{\"prefix\":\"a#b\"}|",
                "{\"tags\":[\"a\\nb\"]}|\"tags\" contains an invalid character: use printable"
                        + " ASCII",
                "{\"all\":true} {}|Unexpected content after the JSON object.",
                "{\"all\":true|The body is not JSON: ",
                "{'all':true}|The body is not JSON: ",
                "{\"all\":tru}|The body is not JSON: ",
                "{\"keys\":[\"a\"|The body is not JSON: ",
            })
    void errorsNameTheProblem(String body, String message) {
        if (message == null) {
            accepted(body);
            return;
        }
        String said = rejected(body == null ? "" : body);
        assertThat(said).startsWith(message);
        assertThat(said).endsWith(".");
        assertEquals(1, said.lines().count(), said);
    }

    @Test
    void onlyATagThatNoResponseCanHaveIsRejected() {
        for (String tag : List.of("a,b", "a, b", "a,", " a", "a ")) {
            assertThat(rejected("{\"tags\":[\"" + tag + "\"]}"))
                    .contains("\"" + tag + "\"", "[\"product-17\",\"shoes\"]");
        }
        assertThat(accepted("{\"tags\":[\"red shoes\",\"a|b\"]}").names())
                .containsExactly("red shoes", "a|b");
    }

    @Test
    void limitsAreEnforced() {
        String most = String.join(",", Collections.nCopies(1000, "\"k\""));
        assertEquals(1000, accepted("{\"keys\":[" + most + "]}").names().size());
        assertEquals(
                "\"keys\" has more than 1000 strings.",
                rejected("{\"keys\":[" + most + ",\"k\"]}"));
        assertEquals(
                "\"tags\" has more than 1000 strings.",
                rejected("{\"tags\":[" + most + "," + most + "]}"));
        String longest = "x".repeat(65_535);
        accepted("{\"prefix\":\"" + longest + "\"}");
        assertEquals(
                "\"prefix\" contains a string longer than 65535 characters.",
                rejected("{\"prefix\":\"" + longest + "x\"}"));
        accepted("{\"tags\":[\"" + "t".repeat(256) + "\"]}");
        assertEquals(
                "\"tags\" contains a string longer than 256 characters.",
                rejected("{\"tags\":[\"" + "t".repeat(257) + "\"]}"));
    }

    @Property(tries = 500)
    void arbitraryBytesAreHandled(@ForAll byte[] body) {
        assertNotNull(outcome(body));
    }

    /** Returns the purge, or the message for the client. */
    private static Object outcome(byte[] body) {
        try {
            return PurgeBody.read(body);
        } catch (IllegalArgumentException e) {
            assertEquals(IllegalArgumentException.class, e.getClass());
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void readingTakesLinearTime() {
        for (String shape :
                List.of(
                        "{\"keys\":[|\"abcdefgh\",|\"a\"]}",
                        "{\"prefix\":\"|\\u0061\\u0061|\"}",
                        "{|        |}",
                        "{\"all\":|11111111|}")) {
            String[] parts = shape.split("\\|", -1);
            LinearTime.assertLinear(
                    shape,
                    996,
                    count ->
                            (parts[0] + parts[1].repeat(count) + parts[2])
                                    .getBytes(StandardCharsets.US_ASCII),
                    PurgeBodyTest::outcome);
        }
    }
}
