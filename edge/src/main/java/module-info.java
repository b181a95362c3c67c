import org.jspecify.annotations.NullMarked;

/**
 * The HTTP edge: protocols, caching rules, fills, origins, and responses in the slab.
 *
 * <p>It owns the path of a request from the socket to the bytes and back. It refuses to know
 * configuration files, the command line and how a cluster agrees: it is given records and small
 * interfaces.
 */
@NullMarked
module io.neurocache.edge {
    requires static transitive org.jspecify;
    requires transitive io.neurocache.slab;
    requires io.neurocache.loops;
    requires transitive io.netty.buffer;
    requires transitive io.netty.codec;
    requires io.netty.codec.haproxy;
    requires io.netty.codec.http;
    requires io.netty.codec.http2;
    requires io.netty.codec.http3;
    requires transitive io.netty.codec.classes.quic;
    requires transitive io.netty.common;
    requires io.netty.handler;
    requires transitive io.netty.transport;
    requires io.netty.transport.unix.common;
    requires io.netty.transport.classes.epoll;
    requires com.aayushatharva.brotli4j;
    requires com.fasterxml.jackson.annotation;
    requires com.fasterxml.jackson.core;
    requires com.fasterxml.jackson.databind;
    requires org.apache.commons.codec;
    requires org.slf4j;
    requires spring.security.crypto;
    requires java.xml;

    exports io.neurocache.edge;
    exports io.neurocache.edge.handler.access;
    exports io.neurocache.edge.http.address;
    exports io.neurocache.edge.client;
    exports io.neurocache.edge.model.coherence;
    exports io.neurocache.edge.model.config;
    exports io.neurocache.edge.model.environment;
    exports io.neurocache.edge.model.exchange;
    exports io.neurocache.edge.http.glob;
    exports io.neurocache.edge.http;
    exports io.neurocache.edge.model.insight;
    exports io.neurocache.edge.http.rules;
    exports io.neurocache.edge.server;
    exports io.neurocache.edge.server.limits;
    exports io.neurocache.edge.model.tls;
    exports io.neurocache.edge.cache.upstream;

    opens io.neurocache.edge.handler.write to
            com.fasterxml.jackson.databind;
}
