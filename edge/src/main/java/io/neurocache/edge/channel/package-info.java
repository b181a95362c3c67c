/** What servers and clients both need for Netty's channels. Safe from any thread. */
@org.jspecify.annotations.NullMarked
package io.neurocache.edge.channel;
