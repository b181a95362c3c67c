package io.neurocache.predict.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.agent.Agent;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.agent.OnlineAgent;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.trace.Trace;
import java.io.IOException;
import java.util.BitSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the agent gains by learning, and by keeping its weights across a restart. */
@Tag("long")
class WarmRestartTest {
    private static final int CAPACITY = 300;
    private static final int REQUESTS = 20_000;

    private static Agent learning(AgentWeights weights) {
        return new OnlineAgent(weights, Runnable::run);
    }

    private static BitSet hits(Agent agent, Trace trace) {
        Policy policy = PolicyKind.UNGUARDED.create(new PolicyConfig(CAPACITY, 1, agent));
        Simulation cache =
                new PolicySimulation(
                        trace, new ShadowCache(policy, CAPACITY), FetchCost.DEFAULT, 0);
        BitSet hits = new BitSet();
        for (int i = 0; i < trace.requests(); i++) {
            hits.set(i, cache.request(trace.key(i)));
        }
        return hits;
    }

    private static AgentWeights learned(AgentWeights start, SyntheticLoad load) {
        Agent agent = learning(start);
        hits(agent, load.trace(100_000, 1));
        return agent.weights();
    }

    @Test
    void weightsFromAFileGiveTheSameHits() throws IOException {
        AgentWeights weights = learned(AgentWeights.shipped(), SyntheticLoad.DRIFT);
        AgentWeights read = AgentWeights.of(ModelFile.parse(weights.toFile().toByteArray()));
        Trace trace = SyntheticLoad.BROKEN_PROMISES.trace(REQUESTS, 2);

        BitSet hits = hits(learning(read), trace);

        assertEquals(hits(learning(weights), trace), hits);
        assertNotEquals(
                hits(learning(AgentWeights.shipped()), trace), hits, "the weights have an effect");
    }

    @Test
    void learningGainsHitsAndAWarmStartGainsMore() {
        Trace trace = SyntheticLoad.DECOYS.trace(REQUESTS, 2);
        // The bundled weights already get nearly all possible hits on this load.
        AgentWeights untrained = AgentWeights.untrained(1);

        int frozen = hits(() -> untrained, trace).cardinality();
        int cold = hits(learning(untrained), trace).cardinality();
        int warm = hits(learning(learned(untrained, SyntheticLoad.DECOYS)), trace).cardinality();

        assertThat(cold - frozen).isGreaterThanOrEqualTo(600);
        assertThat(warm - cold).isGreaterThanOrEqualTo(600);
    }
}
