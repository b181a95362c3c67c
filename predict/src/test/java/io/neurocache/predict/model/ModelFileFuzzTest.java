package io.neurocache.predict.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.base.Sha256;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.testing.ParserLimits;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fuzzes the reader of model files, which operators upload and every node of a cluster loads.
 *
 * <p>An input is a model file. It is read once unchanged and once with a corrected checksum,
 * because an attacker can compute the checksum too.
 */
@Tag("long")
final class ModelFileFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(64 << 10, 10);
    private static final int DIGEST_BYTES = 32;

    static Stream<Named<byte[]>> seeds() {
        return Stream.of(
                named("an empty model", new ModelFile("", new float[0]).toByteArray()),
                named(
                        "a model",
                        new ModelFile("{\"näme\":1}", new float[] {.5f, -1e9f, Float.NaN})
                                .toByteArray()),
                named("eviction weights", AgentWeights.untrained(1).toFile().toByteArray()));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        checkRoundTrip(input);
        byte[] signed = withCorrectChecksum(input);
        checkRoundTrip(signed);
        ModelFile model = parse(signed);
        if (model != null) {
            checkAgentWeights(model);
        }
    }

    /** The writer recomputes the checksum, so this also fails if a wrong one is accepted. */
    private static void checkRoundTrip(byte[] file) throws Exception {
        LIMITS.check(file.length, () -> parse(file));
        ModelFile model = parse(file);
        if (model != null) {
            assertThat(model.toByteArray()).isEqualTo(file);
        }
    }

    private static @Nullable ModelFile parse(byte[] file) {
        try {
            return ModelFile.parse(file);
        } catch (ModelException e) {
            assertThat(e).hasMessageStartingWith("invalid model file: ");
            return null;
        }
    }

    /** Few inputs have the right number of weights, so the rest are filled with zeros. */
    private static void checkAgentWeights(ModelFile model) {
        float[] values = Arrays.copyOf(model.weights(), AgentWeights.COUNT);
        try {
            AgentWeights weights = AgentWeights.of(new ModelFile(model.metadata(), values));
            assertThat(weights.values()).isEqualTo(values);
            assertThat(weights.updates()).isNotNegative();
            for (float value : values) {
                assertThat(value).isBetween(-100f, 100f);
            }
        } catch (ModelException e) {
            assertThat(e).hasMessageStartingWith("invalid eviction model: ");
        }
    }

    private static byte[] withCorrectChecksum(byte[] file) {
        byte[] content = Arrays.copyOf(file, Math.max(0, file.length - DIGEST_BYTES));
        return ByteBuffer.allocate(content.length + DIGEST_BYTES)
                .put(content)
                .put(Sha256.of(content))
                .array();
    }
}
