package io.neurocache.predict.model;

import java.io.IOException;

/**
 * Thrown if a model cannot be used: its file is damaged or malicious, its output is wrong, or ONNX
 * Runtime is missing. Retrying with the same file does not help.
 */
public final class ModelException extends IOException {
    /** Creates an exception for a problem found by our own checks. */
    public ModelException(String message) {
        super(message);
    }

    /** Creates an exception for a problem reported by a library. */
    public ModelException(String message, Throwable cause) {
        super(message, cause);
    }
}
