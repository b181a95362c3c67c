package io.neurocache.edge.server;

import static io.neurocache.edge.server.Turns.MAX_DEBT_NANOS;
import static io.neurocache.edge.server.Turns.QUANTUM_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/**
 * Tests how clients take turns on an event loop. The test controls the loop's iterations and its
 * clock.
 */
final class TurnsTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> tail = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private long nanos;
    private final Turns turns = new Turns(tasks::add, tail::add, () -> nanos);

    private void iterate() {
        for (Queue<Runnable> queue : List.of(tasks, tail)) {
            while (!queue.isEmpty()) {
                queue.remove().run();
            }
        }
    }

    /** Returns how many iterations it took until the loop could sleep. */
    private int finish() {
        int iterations = 0;
        for (; !tasks.isEmpty() || !tail.isEmpty(); iterations++) {
            iterate();
        }
        return iterations;
    }

    private void work(String client, long cost) {
        Turns.Account outer = turns.begin(client);
        nanos += cost;
        turns.end(outer);
    }

    private Runnable await(String client, long cost) {
        Runnable work =
                () -> {
                    nanos += cost;
                    done.add(client);
                };
        turns.await(client, work);
        return work;
    }

    @Test
    void eachAddressGetsOneQuantumPerRound() {
        work("a", QUANTUM_NANOS / 2);
        assertTrue(turns.isTurnOf("a"));
        work("a", QUANTUM_NANOS / 2);

        assertFalse(turns.isTurnOf("a"));
        assertTrue(turns.isTurnOf("b"));
        iterate();
        assertTrue(turns.isTurnOf("a"));
    }

    @Test
    void addressesGetEqualTimeRegardlessOfTaskCost() {
        for (int count = 0; count < 6; count++) {
            await("a", 3 * QUANTUM_NANOS);
            await("b", QUANTUM_NANOS);
        }
        finish();

        assertEquals("abbbabbbaaaa", String.join("", done));
    }

    @Test
    void newWorkDoesNotOvertakeWaitingWork() {
        await("a", 1);

        assertFalse(turns.isTurnOf("a"));
    }

    @Test
    void aLongPauseCostsALimitedNumberOfRounds() {
        work("a", 1000 * QUANTUM_NANOS);
        await("a", 1);

        assertEquals(MAX_DEBT_NANOS / QUANTUM_NANOS + 2, finish());
        assertEquals(List.of("a"), done);
    }

    @Test
    void slowRoundsDoNotMultiplyTheWaitOfAClientInDebt() {
        work("peer", MAX_DEBT_NANOS);
        await("peer", 1);
        int rounds = 0;
        while (done.isEmpty()) {
            work("visitor " + rounds++, 30 * QUANTUM_NANOS);
            // A UDP socket charges its last sender after every read, which is not a turn.
            work("peer", 1);
            iterate();
        }

        assertEquals(3, rounds);
    }

    @Test
    void idleAddressCarriesNoDebt() {
        work("a", 10 * QUANTUM_NANOS);
        iterate();

        assertTrue(turns.isTurnOf("a"));
    }

    @Test
    void nestedWorkIsChargedToItsOwnClient() {
        Turns.Account outer = turns.begin("a");
        work("b", QUANTUM_NANOS);

        assertTrue(turns.isTurnOf("a"));
        assertFalse(turns.isTurnOf("b"));
        turns.end(outer);
    }

    @Test
    void canceledWorkDoesNotRun() {
        turns.cancel("a", await("a", 1));
        finish();

        assertEquals(List.of(), done);
    }

    @Test
    void datagramFloodDoesNotStarveOtherAddresses() {
        var codec =
                new SimpleChannelInboundHandler<DatagramPacket>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket packet) {
                        nanos += QUANTUM_NANOS;
                        done.add(packet.sender().getHostString());
                    }
                };
        var socket = new EmbeddedChannel(new QuicTurns(turns), codec);
        for (int count = 0; count < 2 * QuicTurns.MAX_WAITING; count++) {
            socket.writeInbound(datagram("192.0.2.1"));
        }
        socket.writeInbound(datagram("192.0.2.2"), datagram("192.0.2.2"));
        finish();

        assertEquals(
                List.of("192.0.2.1", "192.0.2.2", "192.0.2.1", "192.0.2.2"), done.subList(0, 4));
        assertEquals(3 + QuicTurns.MAX_WAITING / 2, done.size());
        assertFalse(socket.finish());
    }

    private static DatagramPacket datagram(String sender) {
        var address = new InetSocketAddress(sender, 443);
        return new DatagramPacket(Unpooled.EMPTY_BUFFER, address, address);
    }
}
