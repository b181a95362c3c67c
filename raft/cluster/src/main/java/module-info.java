import org.jspecify.annotations.NullMarked;

/**
 * The state that NeuroCache replicates with Raft, together with a server and a client for it. The
 * state consists of a key-value store, the catalog of cached objects, the purge history, and the
 * address of each member's edge (its HTTP cache).
 *
 * <p>{@link io.neurocache.cluster.protocol} defines the requests, {@link
 * io.neurocache.cluster.state} applies them, and {@link io.neurocache.cluster.server} serves them.
 *
 * <p>This module handles neither HTTP nor cached content. {@link io.neurocache.cluster.admin} only
 * defines the JSON that nodes and neuroctl exchange over HTTP.
 */
@NullMarked
module io.neurocache.cluster {
    requires transitive com.fasterxml.jackson.annotation;
    requires tools.jackson.databind;
    requires transitive io.neurocache.base;
    requires transitive io.neurocache.raft;
    requires org.slf4j;
    requires static transitive org.jspecify;

    exports io.neurocache.cluster.admin;
    exports io.neurocache.cluster.client;
    exports io.neurocache.cluster.protocol;
    exports io.neurocache.cluster.recovery;
    exports io.neurocache.cluster.server;
    exports io.neurocache.cluster.state;

    opens io.neurocache.cluster.protocol to
            tools.jackson.databind;
    opens io.neurocache.cluster.state to
            tools.jackson.databind;
}
