package io.neurocache.edge.client;

/** The ways in which a node can send requests to its peers. Every node accepts both. */
public enum PeerTransport {
    /** HTTP/3 over UDP, where many calls share one connection. */
    HTTP3,

    /** HTTP/1.1 over TLS and TCP, where each running call has a connection of its own. */
    TCP
}
