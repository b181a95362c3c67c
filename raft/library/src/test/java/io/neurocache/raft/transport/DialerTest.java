package io.neurocache.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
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
        Bootstrap bootstrap =
                new Bootstrap()
                        .group(loop)
                        .channel(LocalChannel.class)
                        .handler(
                                new ChannelOutboundHandlerAdapter() {
                                    @Override
                                    public void connect(
                                            ChannelHandlerContext context,
                                            SocketAddress remote,
                                            SocketAddress local,
                                            ChannelPromise promise) {
                                        dialed.add(remote.toString());
                                    }
                                });
        Dialer dialer = new Dialer(bootstrap, loop, new Random(1), Runnable::run, 1, 2);

        dialer.setAddress("127.0.0.1", 7001);
        dialer.setAddress("127.0.0.1", 7002);
        loop.runNow();

        assertEquals(List.of("/127.0.0.1:7002"), dialed);
    }
}
