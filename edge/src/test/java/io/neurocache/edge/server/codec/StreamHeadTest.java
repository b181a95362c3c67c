package io.neurocache.edge.server.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestCheck;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StreamHeadTest {
    private static @Nullable Fields trailers(int count, CharSequence name, CharSequence value) {
        return new StreamHead(Collections.nCopies(count, Map.entry(name, value))).trailers();
    }

    /** Netty's HTTP/3 codec does not check values. */
    @Test
    void trailersAreCheckedLikeHeaderFields() {
        assertEquals(Fields.of("x", "a b"), trailers(1, "x", "a b"));
        assertNull(trailers(1, "x", "a\1b"));
        assertNull(trailers(1, "x y", "a"));
        assertNull(trailers(RequestCheck.MAX_FIELD_LINES + 1, "x", "a"));
    }
}
