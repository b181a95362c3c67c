package io.neurocache.cluster.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Message;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.server.ClientReceiver;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.server.PortConnection;
import io.neurocache.raft.server.RaftListener;
import io.neurocache.raft.wire.WireException;

/**
 * Passes the events of the Raft server to the parts that they concern: requests to the {@link
 * RequestHandler}, time and changes of the cluster to the {@link CacheCoordinator} and the {@link
 * ClusterListener}. Event loop only.
 */
final class RaftEventDispatcher implements RaftListener {
    private final RequestHandler handler;
    private final ClusterListener listener;
    private final Driver driver;
    private final CacheCoordinator caches;

    RaftEventDispatcher(RequestHandler handler, ClusterListener listener) {
        this.handler = handler;
        this.listener = listener;
        this.driver = handler.driver();
        this.caches = handler.caches();
    }

    // ---- Requests.

    @Override
    public ClientReceiver connected(PortConnection connection) {
        return handler.connected(connection);
    }

    @Override
    public void receivedRequest(int from, ByteString request) throws WireException {
        handler.receivedRequest(from, request);
    }

    @Override
    public void receivedReply(ByteString reply) throws WireException {
        handler.receivedReply(reply);
    }

    // ---- The log.

    @Override
    public void applied() {
        caches.applied(handler.kv());
    }

    @Override
    public void restored(SnapshotMeta snapshot) {
        caches.setStateMachine(handler.kv(), driver.nanoTime());
    }

    // ---- Time.

    @Override
    public void ticked(long nowNanos) {
        caches.tick(nowNanos, handler::propose);
        handler.status().refresh();
    }

    @Override
    public void iterationEnding(long nowNanos) {
        caches.renewLease(handler.kv(), nowNanos);
    }

    // ---- The cluster.

    @Override
    public void becameLeader(long term) {
        listener.leaderChanged(term, driver.node().id());
        caches.becameLeader(driver.nanoTime());
    }

    @Override
    public void steppedDown() {
        caches.steppedDown();
    }

    @Override
    public void leaderChanged(long term, int leader) {
        listener.leaderChanged(term, leader);
        caches.leaderChanged(driver.nanoTime());
    }

    @Override
    public void membersChanged() {
        listener.membersChanged(handler.status().members());
        caches.edgesChanged(handler.kv());
    }

    @Override
    public void sent(Message message) {
        listener.sent(message);
    }

    @Override
    public void receivedSideChannel(int from, ByteString body) {
        if (!driver.isStopped()) {
            listener.receivedSideChannel(from, body);
        }
    }

    @Override
    public void closed() {
        caches.close();
    }

    @Override
    public void failed(String message) {
        listener.failed(message);
    }
}
