package io.neurocache.edge.model.exchange;

/**
 * The ways in which a node sends a visitor fewer bytes than the origin's body has. The savings of a
 * response add up to the difference between that body and the one that was sent.
 */
public enum Saving {
    /**
     * Measured against the body as the origin sent it, which may already be compressed. A response
     * with a delta also counts here, for the compressed copy that it would have had otherwise.
     */
    COMPRESSION,

    /** Measured against the compressed copy that a visitor without the dictionary gets. */
    DELTA,

    /** Measured against the JPEG or PNG file. */
    IMAGE
}
