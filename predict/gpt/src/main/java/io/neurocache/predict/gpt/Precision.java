package io.neurocache.predict.gpt;

import java.util.Locale;

/** The number format of a network's weights and products. */
public enum Precision {
    /** 32-bit floating point. */
    FLOAT32,

    /**
     * Matrices and embeddings have 8 bits, with one scale per column or row; sums have 32 bits.
     * Inputs of products are quantized on each run with one scale for the whole batch, so a
     * session's result depends slightly on the others in its batch.
     */
    INT8;

    /** Returns the name used in files. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the precision with a name.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    static Precision of(String text) {
        for (Precision each : values()) {
            if (each.text().equals(text)) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown precision: " + text);
    }
}
