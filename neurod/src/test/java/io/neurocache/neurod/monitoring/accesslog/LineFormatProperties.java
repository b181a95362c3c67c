package io.neurocache.neurod.monitoring.accesslog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.testing.EndedResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.StringLength;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks that any request produces exactly one machine-readable log line. */
class LineFormatProperties {
    private static final JsonMapper MAPPER = new JsonMapper();

    @Property(tries = 500)
    void everyLineIsAJsonObject(
            @ForAll @CharRange(from = 0, to = 255) @StringLength(max = 40) String path,
            @ForAll @CharRange(from = 0, to = 255) @StringLength(max = 40) String agent)
            throws IOException {
        String target = path.replace('?', 'q');
        String line = line(LineFormat.JSON, target, agent);
        JsonNode fields = MAPPER.readTree(line);
        assertEquals(UrlText.of(target), fields.get("uri").stringValue());
        assertEquals(agent, fields.get("user_agent").stringValue());
        assertEquals(line.length() - 1, line.indexOf('\n'));
    }

    @Property(tries = 500)
    void combinedLineAlwaysHasThreeQuotedFields(
            @ForAll @CharRange(from = 0, to = 255) @StringLength(max = 40) String path,
            @ForAll @CharRange(from = 0, to = 255) @StringLength(max = 40) String agent) {
        String line = line(LineFormat.COMBINED, path, agent);
        assertTrue(
                line.matches(
                        "192\\.0\\.2\\.1 - - \\[[^]]+] \"[ !#-~]*\" 200 2326 \"-\" \"[ !#-~]*\"\n"),
                line);
    }

    private static String line(LineFormat format, String path, String agent) {
        EndedResponse response =
                EndedResponse.to(
                        new RequestHead("GET", "http", "a", path, Fields.of("User-Agent", agent)),
                        Outcome.MISS);
        LineBuffer buffer = new LineBuffer();
        format.append(buffer, response, "192.0.2.1", 0);
        return new String(buffer.toBytes(), StandardCharsets.US_ASCII);
    }
}
