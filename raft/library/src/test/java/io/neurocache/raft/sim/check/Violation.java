package io.neurocache.raft.sim.check;

/** An invariant was violated. The message starts with its name. */
public final class Violation extends AssertionError {
    private final String rule;

    /** Creates a violation. */
    public Violation(String rule, String what) {
        super(rule + ": " + what);
        this.rule = rule;
    }

    /** Returns the name of the invariant. */
    public String rule() {
        return rule;
    }
}
