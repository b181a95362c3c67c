package io.neurocache.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.neurocache.raft.Event.LogReport;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.wire.PeerFrame;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PeerLinkTest {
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
        ChannelFactory<LocalChannel> sockets =
                () -> {
                    LocalChannel channel = new LocalChannel();
                    channel.pipeline().addLast(recorder);
                    return channel;
                };
        var pipelines =
                new PortPipelines(
                        () -> PortSecurity.NONE, new LoopBuffers(1 << 20, 1000), Runnable::run);
        var network =
                new PeerLink.Network(
                        new Bootstrap().channelFactory(sockets),
                        loop,
                        pipelines,
                        new Random(1),
                        Runnable::run,
                        () -> 0);
        var hello =
                new PeerFrame.Hello(
                        1,
                        1,
                        1,
                        "test",
                        1,
                        2,
                        1,
                        0,
                        0,
                        0,
                        new LogReport(0, 0, 0, 0, 0, 0),
                        PeerFrame.RecoveryNotice.NONE);
        PeerLink link = new PeerLink(network, () -> hello, _ -> "", new Unreachable());

        link.connectTo("127.0.0.1", 7001);
        link.connectTo("127.0.0.1", 7002);
        loop.runNow();

        assertEquals(List.of("/127.0.0.1:7002"), dialed);
    }

    private static final class Unreachable implements PeerLink.Listener {
        @Override
        public void connected(PeerFrame.Hello reply) {
            throw new AssertionError(reply);
        }

        @Override
        public void received(int from, PeerFrame frame) {
            throw new AssertionError(frame);
        }

        @Override
        public void internalError(Throwable cause) {
            throw new AssertionError(cause);
        }
    }
}
