package io.neurocache.raft.wire;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;

class JsonTest {
    /** Jackson's factory would keep the name in memory without charging it to any budget. */
    @Test
    void aLongFieldNameIsNotRead() throws IOException {
        byte[] json = ("{\"" + "a".repeat(600) + "\":1}").getBytes(StandardCharsets.UTF_8);
        try (JsonParser parser =
                Json.factory(StreamReadConstraints.defaults())
                        .createParser(ObjectReadContext.empty(), json)) {
            parser.nextToken();
            assertThrows(StreamConstraintsException.class, parser::nextToken);
        }
    }
}
