package io.neurocache.slab;

import java.io.IOException;

/**
 * The slab file cannot be used. The message names the file, what was expected and what was found.
 */
public final class SlabException extends IOException {
    public SlabException(String message) {
        super(message);
    }

    public SlabException(String message, Throwable cause) {
        super(message, cause);
    }
}
