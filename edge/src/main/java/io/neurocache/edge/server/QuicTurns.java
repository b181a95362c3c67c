package io.neurocache.edge.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.neurocache.base.Budget;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Makes the datagrams of a UDP socket wait for the {@linkplain Turns turn} of their sender's
 * address. It comes before the QUIC codec, so handshakes wait as requests do.
 *
 * <p>All clients share the socket, so it cannot stop reading for one of them. Instead, the
 * datagrams of an address are dropped once it has as many waiting as there are free places in the
 * shared queue. That always leaves room for other addresses, and QUIC reacts to the loss by sending
 * less. Confined to the event loop.
 */
final class QuicTurns extends ChannelInboundHandlerAdapter {
    /** The limit for all addresses together. Each datagram takes 2 KiB. */
    static final int MAX_WAITING = 1024;

    private final Turns turns;
    private final Map<Object, Backlog> backlogs = new HashMap<>();
    private int waitingCount;

    /** The sender of the last datagram that the codec has got. */
    private Object lastClient = this;

    QuicTurns(Turns turns) {
        this.turns = turns;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        var datagram = (DatagramPacket) message;
        Object client = Budget.clientOf(datagram.sender().getAddress());
        Backlog backlog = backlogs.get(client);
        if (backlog == null && turns.isTurnOf(client)) {
            lastClient = client;
            Turns.Account outer = turns.begin(client);
            try {
                ctx.fireChannelRead(datagram);
            } finally {
                turns.end(outer);
            }
        } else if ((backlog == null ? 0 : backlog.datagrams.size()) < MAX_WAITING - waitingCount) {
            backlogs.computeIfAbsent(client, _ -> new Backlog(ctx, client)).add(datagram);
        } else {
            datagram.release();
        }
    }

    /**
     * The codec now sends the replies to all datagrams of a read together. The last sender pays for
     * that, so on average each one pays in proportion to its datagrams.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        Turns.Account outer = turns.begin(lastClient);
        try {
            ctx.fireChannelReadComplete();
        } finally {
            turns.end(outer);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        for (Backlog backlog : backlogs.values()) {
            turns.cancel(backlog.client, backlog);
            backlog.datagrams.forEach(DatagramPacket::release);
        }
        backlogs.clear();
    }

    /** The waiting datagrams of one address. It exists only while there are some. */
    private final class Backlog implements Runnable {
        private final ChannelHandlerContext ctx;
        private final Object client;
        private final Queue<DatagramPacket> datagrams = new ArrayDeque<>();

        Backlog(ChannelHandlerContext ctx, Object client) {
            this.ctx = ctx;
            this.client = client;
        }

        void add(DatagramPacket datagram) {
            datagrams.add(datagram);
            waitingCount++;
            turns.await(client, this);
        }

        @Override
        public void run() {
            do {
                waitingCount--;
                ctx.fireChannelRead(datagrams.remove());
            } while (!datagrams.isEmpty() && turns.isTurnOf(client));
            ctx.fireChannelReadComplete();
            if (datagrams.isEmpty()) {
                backlogs.remove(client);
            } else {
                turns.await(client, this);
            }
        }
    }
}
