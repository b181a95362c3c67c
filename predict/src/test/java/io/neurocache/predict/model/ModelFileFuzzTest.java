package io.neurocache.predict.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.base.Sha256;
import io.neurocache.predict.eviction.ValueTables;
import io.neurocache.testing.ParserLimits;
import io.neurocache.testing.ScratchFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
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

    @TempDir static Path directory;

    static Stream<Named<byte[]>> seeds() {
        String tables = "{\"layout\":" + ValueTables.LAYOUT + ",\"requests\":1000000000000000000}";
        return Stream.of(
                named("an empty model", new ModelFile("", new float[0]).toByteArray()),
                named(
                        "a model",
                        new ModelFile("{\"näme\":1}", new float[] {.5f, -1e9f, Float.NaN})
                                .toByteArray()),
                named("value tables", new ModelFile(tables, new float[] {-2, 3}).toByteArray()));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        checkRoundTrip(input);
        byte[] signed = withCorrectChecksum(input);
        checkRoundTrip(signed);
        ModelFile model = parse(signed);
        if (model != null && model.weights().length >= 2) {
            checkValueTables(model);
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

    /** Value tables are larger than any input, so the input supplies only the end of each table. */
    private static void checkValueTables(ModelFile model) throws IOException {
        float weight = model.weights()[0];
        float squares = model.weights()[1];
        float[] numbers = new float[2 * ValueTables.LENGTH];
        Arrays.fill(numbers, 1);
        numbers[ValueTables.LENGTH - 1] = weight;
        numbers[numbers.length - 1] = squares;
        Path file =
                ScratchFiles.replace(
                        directory.resolve("values"),
                        new ModelFile(model.metadata(), numbers).toByteArray());
        try {
            ValueTables tables = ValueTablesFile.read(file);
            assertThat(tables.numbers()).isEqualTo(numbers);
            assertThat(tables.requests()).isNotNegative();
            assertThat(weight).isBetween(-1_000f, 1_000f);
            assertThat(squares).isBetween(1f, 1_000f);
        } catch (ModelException e) {
            assertThat(e).hasMessageStartingWith("invalid value tables: ");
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
