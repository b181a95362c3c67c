package io.neurocache.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.neurocache.raft.auth.PortSecurity;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DialerTest {
    @Test
    void addressThatChangesDuringALookupIsNotUsed() {
        ManualIoEventLoop loop =
                new ManualIoEventLoop(Thread.currentThread(), LocalIoHandler.newFactory());
        List<String> dialed = new ArrayList<>();
        ChannelHandler recorder =
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void connect(
                            ChannelHandlerContext context,
                            SocketAddress remote,
                            SocketAddress local,
                            ChannelPromise promise) {
                        dialed.add(remote.toString());
                    }
                };
        var pipelines =
                new PortPipelines(() -> PortSecurity.NONE, new LoopBuffers(1 << 20), Runnable::run);
        var network =
                new PeerLink.Network(
                        new Bootstrap().channel(LocalChannel.class),
                        loop,
                        pipelines,
                        new Random(1),
                        Runnable::run,
                        () -> 0);
        Dialer dialer = new Dialer(network, recorder, 1, 2);

        dialer.setAddress("127.0.0.1", 7001);
        dialer.setAddress("127.0.0.1", 7002);
        loop.runNow();

        assertEquals(List.of("/127.0.0.1:7002"), dialed);
    }
}
