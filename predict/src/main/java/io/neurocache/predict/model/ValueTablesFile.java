package io.neurocache.predict.model;

import io.neurocache.base.Check;
import io.neurocache.predict.eviction.ValueTables;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Keeps a value model's tables in a {@link ModelFile} of 36 KB: the weights, then the sums of
 * squares. Its metadata has their layout and the number of requests that they were learned from.
 *
 * <p>A file with another layout or with numbers out of range is rejected as a whole: a policy that
 * starts untrained is better than one with partly wrong tables. Stateless and safe from any thread,
 * but a file must not have two concurrent writers.
 */
public final class ValueTablesFile {
    private static final String START = "{\"layout\":" + ValueTables.LAYOUT + ",\"requests\":";

    private ValueTablesFile() {}

    /** Writes a file atomically. */
    public static void write(Path file, ValueTables tables) throws IOException {
        new ModelFile(START + tables.requests() + "}", tables.numbers()).write(file);
    }

    /**
     * Reads a file.
     *
     * @throws ModelException if it is not such a file, has another version, or is damaged
     * @throws IOException if it cannot be read
     */
    public static ValueTables read(Path file) throws IOException {
        ModelFile model = ModelFile.read(file);
        String text = model.metadata();

        try {
            Check.argument(text.startsWith(START) && text.endsWith("}"), "unsupported layout");
            return new ValueTables(
                    model.weights(), Long.parseLong(text, START.length(), text.length() - 1, 10));
        } catch (IllegalArgumentException e) {
            throw new ModelException("invalid value tables: " + e.getMessage(), e);
        }
    }
}
