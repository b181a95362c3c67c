package io.neurocache.predict.trace;

import java.io.IOException;

/** Thrown if a trace cannot be parsed. The message starts with the trace's name and the line. */
public final class TraceException extends IOException {
    TraceException(String name, long line, String what) {
        super(name + ":" + line + ": " + what);
    }
}
