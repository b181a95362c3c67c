package io.neurocache.edge.server;

/** A user event that signals a connection to finish its requests and accept no new ones. */
enum Drain {
    /** The only instance. */
    EVENT
}
