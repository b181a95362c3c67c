package io.neurocache.edge.model.insight;

/** A way in which the node spares visitors a wait. Each one's gains and costs are reported. */
public enum Mechanism {
    /** An object is fetched again shortly before it expires. */
    REFRESH,
    /** The expired files of a page are fetched when the page is requested. */
    PAGE_FILES,
    /** A popular object is fetched again after a purge or a configuration change. */
    REFILL,

    /** An expired response is served while it is refreshed. */
    STALE,
    /** A popular object is copied from another node before a visitor requests it here. */
    ZONES,
    /** The next URLs of a numbered sequence are fetched. */
    READ_AHEAD
}
