package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.model.coherence.Cluster.Outcome;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.raft.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gives the edge access to the catalog, the replicated table that records which edges hold which
 * objects. Reads use this node's replica, and writes go to the leader.
 *
 * @param member this node's ID
 */
public record RaftCatalog(ClusterAccess cluster, int member) implements ObjectCatalog {

    @Override
    public void locate(List<String> keys, Consumer<List<Known>> callback) {
        List<ByteString> names = keys.stream().map(ByteString::utf8).toList();
        cluster.findCacheEntries(
                names, found -> callback.accept(found.stream().map(this::known).toList()));
    }

    @Override
    public void list(String after, Consumer<List<Known>> callback) {
        cluster.listCacheEntries(
                ByteString.utf8(after),
                MAX_BATCH,
                found -> callback.accept(found.stream().map(this::known).toList()));
    }

    private Known known(CacheEntry entry) {
        return new Known(
                entry.key().text(),
                entry.object().size(),
                entry.edges(),
                entry.putIndex(),
                entry.version(),
                entry.isExpendable());
    }

    static PlacedObject placed(Held held, int hits) {
        byte[] hash = ByteBuffer.allocate(CacheObject.HASH_BYTES).putInt(held.checksum()).array();
        CacheObject object = new CacheObject(held.size(), ByteString.wrap(hash), held.expires());
        return new PlacedObject(ByteString.utf8(held.key()), object, hits);
    }

    @Override
    public void supersede(
            Held held, long version, List<Integer> others, Consumer<Outcome> callback) {
        List<Long> members = others.stream().map(Long::valueOf).toList();
        RaftCluster.send(
                cluster,
                id -> new EdgeRequest.Supersede(id, member, placed(held, 0), version, members),
                callback);
    }
}
