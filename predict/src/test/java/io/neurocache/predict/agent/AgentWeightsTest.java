package io.neurocache.predict.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentWeightsTest {
    private final ModelFile file =
            new AgentWeights(AgentWeights.shipped().values(), 123_456_789_012L).toFile();

    @Test
    void aWrittenFileCanBeRead() throws ModelException {
        AgentWeights read = AgentWeights.of(ModelFile.parse(file.toByteArray()));

        assertThat(read.values()).isEqualTo(AgentWeights.shipped().values());
        assertThat(read.updates()).isEqualTo(123_456_789_012L);
    }

    @ParameterizedTest
    @ValueSource(floats = {Float.NaN, Float.POSITIVE_INFINITY, -100.5f})
    void aWeightOutOfRangeIsRejected(float weight) {
        file.weights()[11] = weight;

        assertRejected(file, "out of range");
    }

    @Test
    void otherModelsAreRejected() {
        assertRejected(new ModelFile("{}", file.weights()), "another kind");
        assertRejected(new ModelFile(file.metadata(), new float[2]), "number of weights");
        assertRejected(
                new ModelFile(file.metadata().replace("123", "-"), file.weights()), "negative");
    }

    @Test
    void untrainedWeightsFollowTheStartingRule() {
        float[] observation = new float[Observation.LENGTH];
        Arrays.fill(observation, 1);
        observation[Observation.RULE] = 7;

        assertThat(AgentWeights.untrained(1).score(observation)).isEqualTo(7);
    }

    private static void assertRejected(ModelFile invalid, String reason) {
        assertThatThrownBy(() -> AgentWeights.of(invalid))
                .isInstanceOf(ModelException.class)
                .hasMessageContaining(reason);
    }
}
