package io.neurocache.edge.model.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestRecordTest {
    @ParameterizedTest
    @CsvSource({"400, LOCAL", "501, LOCAL", "505, LOCAL", "503, ERROR"})
    void unsupportedRequestIsNotASiteError(int status, Outcome expected) {
        var probe = new RequestHead("CONNECT", "http", "", "example.com:443", Fields.EMPTY);
        RequestRecord record =
                RequestRecord.ofRejected(
                        exchange -> exchange.abort("unexpected request"),
                        probe,
                        Visitor.none("http"),
                        status,
                        0);

        assertEquals(expected, record.outcome());
    }
}
