package io.neurocache.base;

/**
 * A bug in NeuroCache itself. Continuing could serve wrong bytes.
 *
 * <p>It is caught only around a unit of work. In Raft it stops the server; in the edge it ends the
 * request, connection or background task.
 */
public final class InvariantViolation extends AssertionError {
    public InvariantViolation(String message) {
        super(message);
    }
}
