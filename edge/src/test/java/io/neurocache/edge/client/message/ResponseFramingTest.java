package io.neurocache.edge.client.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseCheck.Rejected;
import io.neurocache.edge.http.ResponseHead;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseFramingTest {
    private static final long USUAL = TimeUnit.SECONDS.toNanos(4);

    private static ResponseFraming of(String method, int status, String... fields) {
        return ResponseFraming.of(method, new ResponseHead(status, Fields.of(fields)));
    }

    @Test
    @DisplayName("RFC 9112 §6.3 rules 1 and 2")
    void responsesWithoutABody() {
        assertEquals(ResponseFraming.NONE, of("HEAD", 200, "Content-Length", "5"));
        assertEquals(ResponseFraming.NONE, of("HEAD", 200, "Transfer-Encoding", "chunked"));
        assertEquals(ResponseFraming.NONE, of("GET", 204));
        assertEquals(ResponseFraming.NONE, of("GET", 304, "Content-Length", "5"));
    }

    @Test
    @DisplayName("RFC 9112 §6.3 rules 4 to 8")
    void responsesWithABody() {
        assertEquals(ResponseFraming.CHUNKED, of("GET", 200, "Transfer-Encoding", "Chunked"));
        assertEquals(ResponseFraming.LENGTH, of("GET", 200, "Content-Length", "5"));
        var padded = new ResponseHead(200, Fields.of("Content-Length", "0005"));
        assertEquals(5, ResponseFraming.bodyLength("GET", padded));
        assertEquals(0, ResponseFraming.bodyLength("HEAD", padded));
        assertEquals(ResponseFraming.UNTIL_CLOSE, of("GET", 200));
    }

    @ParameterizedTest
    @CsvSource({
        "Content-Length, 5, Content-Length, 6",
        "Content-Length, 5, Transfer-Encoding, chunked",
        "Transfer-Encoding, chunked, Transfer-Encoding, chunked",
        "Transfer-Encoding, gzip, X, y",
        "Transfer-Encoding, identity, X, y",
        "Transfer-Encoding, 'gzip, chunked', X, y",
        "Transfer-Encoding, '', X, y",
        "Content-Length, '', X, y",
        "Content-Length, -1, X, y",
        "Content-Length, +1, X, y",
        "Content-Length, 1a, X, y",
        "Content-Length, 9999999999999999999, X, y",
    })
    void rejectsAmbiguousFraming(String n1, String v1, String n2, String v2) {
        Fields fields = Fields.of(n1, v1, n2, v2);
        assertInstanceOf(Rejected.class, ResponseCheck.check(HttpVersion.HTTP_1_1, 200, fields));
    }

    @Test
    void rejectsChunksInHttp10() {
        Fields fields = Fields.of("Transfer-Encoding", "chunked");
        assertInstanceOf(Rejected.class, ResponseCheck.check(HttpVersion.HTTP_1_0, 200, fields));
    }

    @Test
    void keepsAConnectionIfTheEndOfTheResponseIsClear() {
        var plain = new ResponseHead(200, Fields.EMPTY);
        var closing = new ResponseHead(200, Fields.of("connection", "foo,  CLOSE"));
        assertTrue(ResponseFraming.LENGTH.keepsConnection(plain, false));
        assertTrue(ResponseFraming.CHUNKED.keepsConnection(plain, false));
        assertTrue(ResponseFraming.NONE.keepsConnection(plain, false));
        assertFalse(ResponseFraming.UNTIL_CLOSE.keepsConnection(plain, false));
        assertFalse(ResponseFraming.LENGTH.keepsConnection(plain, true));
        assertFalse(ResponseFraming.LENGTH.keepsConnection(closing, false));
    }

    @ParameterizedTest
    @CsvSource({
        "timeout=10, 9",
        "'max=5, Timeout=3', 2",
        "timeout=1, 0",
        "timeout=0, 0",
        "timeout=3600, 30",
        "timeout=x, 4",
        "timeout=, 4",
        "max=5, 4",
    })
    void closesIdleConnectionsBeforeTheOriginDoes(String keepAlive, long seconds) {
        assertEquals(
                TimeUnit.SECONDS.toNanos(seconds),
                ResponseFraming.idleNanos(Fields.of("Keep-Alive", keepAlive), USUAL));
    }

    @Test
    void usesTheDefaultIdleTimeoutIfNoneIsStated() {
        assertEquals(USUAL, ResponseFraming.idleNanos(Fields.EMPTY, USUAL));
        assertEquals(
                TimeUnit.SECONDS.toNanos(30),
                ResponseFraming.idleNanos(Fields.EMPTY, TimeUnit.HOURS.toNanos(1)));
    }
}
