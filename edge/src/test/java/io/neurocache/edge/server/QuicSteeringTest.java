package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how a datagram that arrives at one of two sockets is steered to the right one. */
final class QuicSteeringTest {
    private final QuicSteering steering = new QuicSteering(2);
    private final EmbeddedChannel first = new EmbeddedChannel(steering.sockets.get(0));
    private final EmbeddedChannel second = new EmbeddedChannel(steering.sockets.get(1));

    private ByteBuf shortHeader(int socket) {
        return Unpooled.buffer().writeByte(0x40).writeBytes(steering.sockets.get(socket).newId(20));
    }

    private static ByteBuf longHeader() {
        return Unpooled.buffer().writeByte(0xe0).writeInt(1).writeByte(20);
    }

    private List<Integer> received(List<ByteBuf> packets) {
        packets.forEach(
                each -> first.writeInbound(new DatagramPacket(each, new InetSocketAddress(1))));
        second.runPendingTasks();
        return List.of(first.inboundMessages().size(), second.inboundMessages().size());
    }

    @Test
    void serverIssuedIdSelectsItsSocket() {
        ByteBuf handshake = longHeader().writeBytes(steering.sockets.get(1).newId(20));

        assertEquals(List.of(1, 2), received(List.of(shortHeader(0), shortHeader(1), handshake)));
    }

    @Test
    void doesNotSteerForeignIdsOrTruncatedPackets() {
        int tag = steering.sockets.get(0).newId(20).getInt();
        List<ByteBuf> packets =
                List.of(
                        longHeader().writeInt(tag - 1).writeZero(16),
                        longHeader().writeInt(tag + 2).writeZero(16),
                        longHeader().writeInt(tag + 1),
                        shortHeader(1).writerIndex(20),
                        Unpooled.buffer());

        assertEquals(List.of(5, 0), received(packets));
    }

    @Test
    void anInitialPacketNeedsADatagramOf1200Bytes() {
        List<ByteBuf> small = List.of(initial(1, 1_199), initial(0x1a2a3a4a, 16));

        assertEquals(List.of(0, 0), received(small));
        small.forEach(each -> assertEquals(0, each.refCnt()));
        assertEquals(List.of(1, 0), received(List.of(initial(1, 1_200))));
    }

    private static ByteBuf initial(int version, int bytes) {
        return Unpooled.buffer().writeByte(0xcf).writeInt(version).writeZero(bytes - 5);
    }

    @Test
    void aLoopThatLagsGetsNoMoreDatagrams() {
        int max = QuicSteering.MAX_WAITING;
        List<ByteBuf> flood = Stream.generate(() -> shortHeader(1)).limit(max + 1).toList();

        assertEquals(List.of(0, max), received(flood));
        assertEquals(0, flood.getLast().refCnt());
        assertEquals(List.of(0, max + 1), received(List.of(shortHeader(1))));
    }
}
