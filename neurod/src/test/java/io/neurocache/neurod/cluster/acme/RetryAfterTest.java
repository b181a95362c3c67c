package io.neurocache.neurod.cluster.acme;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetryAfterTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3 | PT3S",
                "Mon, 1 Jan 2001 00:10:00 GMT | PT10M",
                "Sun, 31 Dec 2000 00:00:00 GMT | PT0S",
                "99999999999999999999999 | P7D",
                "-1 | PT0S",
                "soon | PT0S"
            })
    void theDelayIsBoundedAndIndependentOfThisClock(String value, Duration delay) {
        var fields =
                Map.of(
                        "Retry-After",
                        List.of(value),
                        "Date",
                        List.of("Mon, 1 Jan 2001 00:00:00 GMT"));

        assertEquals(delay, RetryAfter.delay(HttpHeaders.of(fields, (_, _) -> true)));
    }
}
