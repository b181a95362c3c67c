package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginRules.Balance;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.StaticSite;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadBalancerTest {
    private static final OriginAddress A = new OriginAddress(false, "a.example", 80, "");
    private static final OriginAddress B = new OriginAddress(false, "b.example", 80, "");
    private static final OriginAddress C = new OriginAddress(false, "c.example", 80, "");
    private static final int REQUESTS = 10_000;

    private final LoadBalancer balancer = new LoadBalancer();

    private static OriginGroup group(
            Balance balance, List<Integer> weights, OriginAddress... addresses) {
        Duration second = Duration.ofSeconds(1);
        OriginRules rules =
                new OriginRules(
                        balance,
                        weights,
                        0,
                        second,
                        null,
                        StaticSite.OFF,
                        OriginRules.Http2.AUTO,
                        FetchCost.DEFAULT,
                        /* showsMaintenance= */ false);
        return new OriginGroup(List.of(addresses), second, second, "", rules, OriginSite.NONE);
    }

    private OriginAddress first(OriginGroup group, String target, String client) {
        RequestHead head = new RequestHead("GET", "http", "", target, Fields.EMPTY);
        return balancer.order(group, head, new Caller(client, null)).getFirst();
    }

    private Map<OriginAddress, Integer> share(OriginGroup group) {
        Map<OriginAddress, Integer> counts = new HashMap<>();
        for (int i = 0; i < REQUESTS; i++) {
            counts.merge(first(group, "/" + i, "10.1.0." + i), 1, Integer::sum);
        }
        return counts;
    }

    @Test
    void theAddressWithTheFewestRequestsComesFirst() {
        OriginGroup group = group(Balance.LEAST_REQUESTS, List.of(), A, B, C);
        balancer.load(A).start();
        balancer.load(A).start();
        balancer.load(B).start();
        RequestHead get = OriginRig.get("/");
        assertEquals(List.of(C, B, A), balancer.order(group, get, new Caller(Caller.EDGE, null)));
        balancer.load(A).end();
        balancer.load(A).end();
        assertEquals(B, balancer.order(group, get, new Caller(Caller.EDGE, null)).getLast());
    }

    @Test
    void requestsAreSharedByWeight() {
        for (Balance balance : List.of(Balance.LEAST_REQUESTS, Balance.URL, Balance.CLIENT)) {
            Map<OriginAddress, Integer> counts = share(group(balance, List.of(3, 1), A, B));
            assertEquals(
                    0.75 * REQUESTS,
                    counts.getOrDefault(A, 0),
                    0.05 * REQUESTS,
                    balance + " " + counts);
        }
    }

    @Test
    void affinitySurvivesRemovalOfAnotherAddress() {
        OriginGroup byUrl = group(Balance.URL, List.of(), A, B, C);
        OriginGroup byClient = group(Balance.CLIENT, List.of(), A, B, C);
        for (int i = 0; i < 1000; i++) {
            OriginAddress ofUrl = first(byUrl, "/" + i, "10.1.1.1");
            assertEquals(ofUrl, first(byUrl, "/" + i, "10.2.2.2"));
            OriginAddress ofClient = first(byClient, "/a", "10.0.0." + i);
            assertEquals(ofClient, first(byClient, "/b", "10.0.0." + i));
            if (!ofUrl.equals(C)) {
                assertEquals(
                        ofUrl, first(group(Balance.URL, List.of(), A, B), "/" + i, "10.1.1.1"));
            }
        }
    }

    @Test
    void retriesAtMostOneInFiveRequests() {
        AddressLoad load = new AddressLoad();
        int repeated = 0;
        for (int i = 0; i < 1000; i++) {
            load.start();
            load.end();
            repeated += load.tryAcquireRetry() ? 1 : 0;
        }
        assertEquals(210, repeated, 2);
    }
}
