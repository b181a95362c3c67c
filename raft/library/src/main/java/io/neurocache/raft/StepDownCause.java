package io.neurocache.raft;

/** The reason why a leader stepped down. */
public enum StepDownCause {
    /** It saw a higher term. */
    HIGHER_TERM,
    /** No majority replied for an election timeout. */
    NO_QUORUM,
    /** The committed configuration does not include it as a voter. */
    REMOVED,
    /** Its log writes are stalled. */
    STORAGE_STALLED,
    /** The disk of its state machine is full. */
    APPLYING_STALLED,
    /** Its data is an older copy, as after a running virtual machine was restored. */
    ROLLED_BACK
}
