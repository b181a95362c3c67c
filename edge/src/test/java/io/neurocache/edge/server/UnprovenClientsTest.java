package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the limits on clients whose addresses have not been validated yet. */
final class UnprovenClientsTest {
    private static final InetSocketAddress CLIENT =
            new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 1);
    private static final InetSocketAddress OTHER =
            new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), 1);

    private final UnprovenClients unproven = new UnprovenClients();
    private final EmbeddedChannel socket = new EmbeddedChannel(unproven);

    private static ByteBuf id(int number) {
        return Unpooled.buffer().writeInt(number).writeZero(16);
    }

    private EmbeddedChannel start(int number) {
        var connection = new EmbeddedChannel();
        connection.freezeTime();
        assertTrue(unproven.admit(id(number), CLIENT));
        assertTrue(unproven.track(connection));
        return connection;
    }

    /** Takes all slots, and returns the last connection. */
    private EmbeddedChannel fill() {
        for (int i = 1; i < UnprovenClients.SLOTS; i++) {
            start(i);
        }
        return start(0);
    }

    private boolean passes(ByteBuf header, InetSocketAddress sender) {
        socket.writeInbound(new DatagramPacket(header.writeBytes(id(0)), OTHER, sender));
        return socket.releaseInbound();
    }

    @Test
    void aCompleteHandshakeFreesItsSlot() {
        EmbeddedChannel last = fill();
        assertFalse(unproven.admit(id(-1), CLIENT));
        assertFalse(unproven.track(new EmbeddedChannel()), "it has come back with a token");

        last.pipeline().fireChannelActive();

        assertTrue(unproven.admit(id(-1), CLIENT));
    }

    @Test
    void aFailedHandshakeKeepsItsSlotForAWhile() {
        EmbeddedChannel last = fill();
        last.pipeline().removeLast();
        last.runPendingTasks();
        assertFalse(unproven.admit(id(-1), CLIENT));

        last.advanceTimeBy(UnprovenClients.FAILURE_SECONDS, TimeUnit.SECONDS);
        last.runPendingTasks();

        assertTrue(unproven.admit(id(-1), CLIENT));
    }

    @Test
    void aSlotCannotBeUsedTwice() {
        start(0).pipeline().removeLast();

        assertFalse(unproven.admit(id(0), CLIENT));
    }

    @Test
    void onlyTheFirstAddressContinuesAHandshake() {
        EmbeddedChannel connection = start(0);
        ByteBuf initial = Unpooled.buffer().writeByte(0xc0).writeInt(1).writeByte(20);

        assertTrue(passes(initial.copy(), CLIENT));
        assertFalse(passes(initial.copy(), OTHER));
        assertFalse(passes(Unpooled.buffer().writeByte(0x40), OTHER));

        connection.pipeline().fireChannelActive();
        assertTrue(passes(initial.copy(), OTHER));
    }
}
