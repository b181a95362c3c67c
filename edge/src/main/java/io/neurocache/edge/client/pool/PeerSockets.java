package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.DatagramChannel;
import java.util.concurrent.Semaphore;

/**
 * The sources of the sockets that a {@link PeerPool} opens.
 *
 * @param freeTcp has one permit for each TCP socket that may still be opened
 */
public record PeerSockets(
        ChannelFactory<? extends DatagramChannel> udp,
        ChannelFactory<? extends Channel> tcp,
        Semaphore freeTcp) {}
