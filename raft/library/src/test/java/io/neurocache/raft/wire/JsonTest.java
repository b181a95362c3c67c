package io.neurocache.raft.wire;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class JsonTest {
    /** Jackson's factory would keep the name in memory without charging it to any budget. */
    @Test
    void aLongFieldNameIsNotRead() throws IOException {
        byte[] json = ("{\"" + "a".repeat(600) + "\":1}").getBytes(StandardCharsets.UTF_8);
        try (JsonParser parser =
                Json.factory(StreamReadConstraints.defaults()).createParser(json)) {
            parser.nextToken();
            assertThrows(StreamConstraintsException.class, parser::nextToken);
        }
    }
}
