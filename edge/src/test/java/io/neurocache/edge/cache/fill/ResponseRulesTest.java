package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.cache.fill.ResponsePlan.Freshen;
import io.neurocache.edge.cache.fill.ResponsePlan.Pass;
import io.neurocache.edge.cache.fill.ResponsePlan.ServeStale;
import io.neurocache.edge.cache.fill.ResponsePlan.Store;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreSliced;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreUpload;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.ChangeRecord;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.exchange.Visitor;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decision table for a fill whose response is fresh for a minute. */
class ResponseRulesTest {
    private static final String KEY = "https://example.com/a";
    private static final Slice SLICE = new Slice(new Slices("0".repeat(32), 100, 128), 0, 99);

    private enum Given {
        READ_AHEAD,
        SIGNED_IN,
        CONDITIONAL,
        STALE_ALLOWED,
        LARGE,
        FOR_SLICE,
        FROM_PEER,
        FOR_PEER,
        UPLOAD,
        IN_DEBT,
        OWN
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    200 |                         |                           | store
                    200 | Cache-Control: private  |                           | pass PRIVATE
                    200 | Cache-Control: no-store |                           | pass NO_STORE
                    200 |                         | SIGNED_IN                 | pass SIGNED_IN
                    404 |                         | OWN                       | pass STATUS
                    # Validations
                    304 |                         | CONDITIONAL               | freshen
                    304 |                         |                           | pass ONE_REQUEST
                    200 |                         | CONDITIONAL               | store
                    503 |                         | CONDITIONAL STALE_ALLOWED | serve stale
                    503 | Cache-Control: no-store | CONDITIONAL               | pass NO_STORE
                    # Slices
                    200 |                         | LARGE                     | slice
                    200 |                         | LARGE FROM_PEER           | store
                    200 | Cache-Control: private  | LARGE                     | pass PRIVATE
                    200 | ETag: SLICE_TAG         | FOR_SLICE LARGE           | store
                    200 | ETag: "other"           | FOR_SLICE                 | pass PARTIAL
                    503 |                         | FOR_SLICE STALE_ALLOWED   | pass PARTIAL
                    # Uploads
                    200 | Cache-Control: private  | FROM_PEER UPLOAD          | store upload
                    200 |                         | FROM_PEER UPLOAD IN_DEBT  | store upload
                    # Allowances
                    200 |                         | IN_DEBT                   | pass OVER_ALLOWANCE
                    200 |                         | IN_DEBT LARGE             | pass OVER_ALLOWANCE
                    200 |                         | IN_DEBT FOR_PEER          | pass OVER_ALLOWANCE
                    200 |                         | IN_DEBT FOR_PEER LARGE    | slice
                    # Cookies
                    200 | Set-Cookie: a=1         |                           | pass SET_COOKIE
                    """)
    void firstMatchingRuleWins(
            int status, @Nullable String header, @Nullable String given, String expected) {
        var fill =
                new Situation(
                        given == null
                                ? List.of()
                                : Stream.of(given.split(" ")).map(Given::valueOf).toList());

        ResponsePlan plan =
                ResponseRules.decide(fill.request(), fill.response(status, header), fill);

        assertThat(describe(plan)).isEqualTo(expected);
        if (plan instanceof Store store) {
            assertThat(store.response().head().fields().all("Set-Cookie")).isEmpty();
        }
    }

    @Test
    void aLargeGuessThatCannotBeSlicedIsDropped() {
        var guess = new Situation(List.of(Given.READ_AHEAD));
        ResponseRules.Received large = new Situation(List.of(Given.LARGE)).response(200, null);
        assertEquals(
                "pass NOT_READ", describe(ResponseRules.decide(guess.request(), large, guess)));
    }

    private static String describe(ResponsePlan plan) {
        return switch (plan) {
            case Store _ -> "store";
            case StoreSliced _ -> "slice";
            case StoreUpload _ -> "store upload";
            case Freshen _ -> "freshen";
            case ServeStale _ -> "serve stale";
            case Pass pass -> "pass " + pass.reason();
        };
    }

    private record Situation(List<Given> given) implements ResponseRules.Facts {
        FillRequest request() {
            Fields fields =
                    given.contains(Given.SIGNED_IN)
                            ? Fields.of("Cookie", "session=1")
                            : Fields.EMPTY;
            var head = new RequestHead("GET", "https", "example.com", "/a", fields);
            String key = given.contains(Given.FOR_SLICE) ? SLICE.key(KEY) : KEY;
            return new FillRequest(
                    new ClientRequest(head, key, "/a", null, Visitor.none("https")),
                    given.contains(Given.OWN)
                            ? new OwnRequest(Purpose.REPLACEMENT, List.of())
                            : given.contains(Given.READ_AHEAD)
                                    ? new OwnRequest(Purpose.READ_AHEAD, List.of())
                                    : null,
                    null,
                    0,
                    given.contains(Given.FOR_PEER) ? Hop.SHIELD : Hop.OWNER,
                    StorePolicy.DEFAULT,
                    StaleIfError.NONE,
                    Duration.ofSeconds(1),
                    List.of(),
                    /* unfiltered= */ null,
                    /* isFiltered= */ false);
        }

        ResponseRules.Received response(int status, @Nullable String header) {
            Fields.Builder fields = Fields.builder().add("Cache-Control", "max-age=60");
            if (header != null) {
                String[] parts = header.split(": ", 2);
                fields.add(parts[0], parts[1].replace("SLICE_TAG", SLICE.tag()));
            }

            var peer =
                    new PeerResponseInfo(
                            2,
                            1,
                            false,
                            given.contains(Given.UPLOAD),
                            OptionalInt.empty(),
                            ChangeRecord.NONE);
            return new ResponseRules.Received(
                    new ResponseHead(status, fields.build()),
                    given.contains(Given.LARGE) ? 1 << 30 : 100,
                    new ResponseTimes(0, 0, 0),
                    given.contains(Given.FROM_PEER) ? peer : null);
        }

        @Override
        public boolean isConditional() {
            return given.contains(Given.CONDITIONAL);
        }

        @Override
        public boolean mayServeStale(int status) {
            return given.contains(Given.STALE_ALLOWED);
        }

        @Override
        public boolean suitsSlices(Storability.Store response, long bodyLength) {
            return given.contains(Given.LARGE);
        }

        @Override
        public boolean isOverAllowance() {
            return given.contains(Given.IN_DEBT);
        }
    }
}
