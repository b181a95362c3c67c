package io.neurocache.edge.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.config.Glob;
import io.neurocache.edge.config.OriginAddress;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Rule;
import io.neurocache.edge.exchange.ResponseListener;
import io.neurocache.edge.exchange.ResponseOutcome;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.insight.Latencies;
import io.neurocache.edge.insight.MissReason;
import io.neurocache.edge.testing.EndedResponse;
import io.neurocache.edge.testing.Rules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficRecorderTest {
    private final TrafficRecorder recorder = new TrafficRecorder(ResponseListener.NONE);

    private static Rule route(String pattern) {
        return Rules.of(
                Glob.of(pattern), List.of(OriginAddress.parse("http://origin.example.com")));
    }

    private RouteTraffic sum() {
        return TrafficRecorder.sum(recorder.routes());
    }

    @ParameterizedTest
    @CsvSource({
        "HIT, 200, HIT",
        "HIT, 404, HIT",
        "HIT, 503, ERROR",
        "STALE, 200, STALE",
        "PEER, 200, PEER",
        "MISS, 200, ORIGIN",
        "REVALIDATED, 200, ORIGIN",
        "PASS, 302, ORIGIN",
        "PASS, 500, ERROR",
        "LOCAL, 502, ERROR",
        "LOCAL, 301, LOCAL",
        "LOCAL, 0, LOCAL"
    })
    void eachRequestHasOneOutcome(ResponseOutcome served, int status, Outcome expected) {
        recorder.responseEnded(EndedResponse.of(served, status, null));
        assertEquals(1, sum().requests());
        assertEquals(1, sum().requests(expected, status / 100));
        assertEquals(1, sum().statuses(status / 100));
        assertEquals(2326, sum().bytes(expected));
    }

    @Test
    void requestsOfOperatorsAndOtherEdgesAreNotCounted() {
        recorder.responseEnded(EndedResponse.of(ResponseOutcome.OPERATOR, 200, null));
        recorder.responseEnded(EndedResponse.of(ResponseOutcome.TO_PEER, 200, null));
        String peer = new PeerRequestInfo(2, 0, 0, false, "").fieldValue();
        RequestHead request =
                new RequestHead("GET", "https", "", "/", Fields.of(PeerRequestInfo.NAME, peer));
        recorder.responseEnded(EndedResponse.to(request, ResponseOutcome.LOCAL));
        assertEquals(0, sum().requests());
    }

    @Test
    void routesHaveTheirOwnNumbersThatSurviveAReload() {
        Routes first = recorder.register(new Routes(List.of(route("*.js"), route("**"))));
        first.all()
                .forEach(each ->
                        recorder.responseEnded(
                                EndedResponse.of(ResponseOutcome.HIT, 200, each.route())));
        Routes second = recorder.register(new Routes(List.of(route("**"))));
        recorder.responseEnded(
                EndedResponse.of(ResponseOutcome.MISS, 200, second.all().getFirst().route()));
        List<String> numbers = new ArrayList<>();
        for (TrafficRecorder.Total each : recorder.routes()) {
            numbers.add(each.name() + " " + each.traffic().requests());
        }
        assertEquals(List.of("other 0", "*.js 1", "** 2"), numbers);
        assertEquals(1, recorder.misses().get(MissReason.FIRST));
    }

    @Test
    void tooManyRoutesShareTheirNumbers() {
        List<Rule> many =
                IntStream.range(0, TrafficRecorder.MAX_ROUTES + 5)
                        .mapToObj(i -> route("r" + i + "/**"))
                        .toList();
        recorder.register(new Routes(many))
                .all()
                .forEach(each ->
                        recorder.responseEnded(
                                EndedResponse.of(ResponseOutcome.HIT, 200, each.route())));
        assertEquals(TrafficRecorder.MAX_ROUTES + 1, recorder.routes().size());
        TrafficRecorder.Total shared = recorder.routes().getFirst();
        assertEquals(TrafficRecorder.OTHER, shared.name());
        assertEquals(5, shared.traffic().requests());
    }

    @Test
    void allEventLoopsAreSummed() throws InterruptedException {
        List<Thread> threads =
                IntStream.range(0, 4)
                        .mapToObj(_ ->
                                Thread.ofPlatform()
                                        .start(() -> {
                                            for (int i = 0; i < 1000; i++) {
                                                recorder.responseEnded(EndedResponse.to("/"));
                                            }
                                        }))
                        .toList();
        for (Thread thread : threads) {
            thread.join();
        }
        assertEquals(4000, sum().requests(Outcome.HIT));
        assertEquals(4000, sum().durations()[Latencies.LIMITS]);
        Latencies.Snapshot firstBytes = recorder.firstBytes(Outcome.HIT);
        assertEquals(4000, firstBytes.count());
        assertTrue(firstBytes.quantile(.5) > 1.7 && firstBytes.quantile(.5) < 2.3);
    }
}
