package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.TouchedObject;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.coherence.Cluster.Outcome;
import io.neurocache.edge.coherence.Cluster.Reason;
import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.raft.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The cluster's catalog of cached objects, as this node's Raft server has applied it. */
public final class RaftCatalog implements ObjectCatalog {
    private final ClusterAccess cluster;
    private final int member;

    public RaftCatalog(ClusterAccess cluster, int member) {
        this.cluster = cluster;
        this.member = member;
    }

    @Override
    public void locate(List<String> keys, Consumer<List<Known>> callback) {
        List<ByteString> names = keys.stream().map(ByteString::utf8).toList();
        cluster.findCacheEntries(names, found -> callback.accept(known(found)));
    }

    @Override
    public void list(String after, int limit, Consumer<List<Known>> callback) {
        cluster.listCacheEntries(
                ByteString.EMPTY,
                ByteString.utf8(after),
                limit,
                found -> callback.accept(known(found)));
    }

    private List<Known> known(List<CacheEntry> entries) {
        return entries.stream().map(this::known).toList();
    }

    private Known known(CacheEntry entry) {
        CacheObject object = entry.object();
        ReprDigest digest = ReprDigest.ofSha256(object.hash().array());
        Content content = new Content(object.size(), digest, object.expires());
        List<Integer> holders = Arrays.stream(entry.edges()).boxed().toList();
        boolean isHere = entry.isHeldBy(member);
        return new Known(
                entry.key().text(), content, holders, isHere, entry.putIndex(), entry.version());
    }

    @Override
    public void place(
            long seenIndex, List<Held> placed, List<String> removed, Consumer<Boolean> callback) {
        // One key that Raft rejects must not block the report of the others.
        List<PlacedObject> objects =
                placed.stream()
                        .map(RaftCatalog::placed)
                        .filter(object -> Limits.isPurgeName(object.key()))
                        .toList();
        List<ByteString> keys =
                removed.stream().map(ByteString::utf8).filter(Limits::isPurgeName).toList();
        if (objects.isEmpty() && keys.isEmpty()) {
            callback.accept(true);
        } else {
            submit(id -> new EdgeRequest.Place(id, member, seenIndex, objects, keys), callback);
        }
    }

    /** Converts a stored object to its Raft representation. */
    static PlacedObject placed(Held held) {
        Content content = held.content();
        ByteString hash = ByteString.wrap(content.digest().sha256());
        CacheObject object = new CacheObject(content.size(), hash, content.expires());
        return new PlacedObject(ByteString.utf8(held.key()), object);
    }

    @Override
    public void supersede(
            Held held, long version, List<Integer> others, Consumer<Outcome> callback) {
        List<Long> members = others.stream().map(Long::valueOf).toList();
        LongFunction<Request> request;
        try {
            EdgeRequest.Supersede prototype =
                    new EdgeRequest.Supersede(0, member, placed(held), version, members);

            request =
                    id ->
                            new EdgeRequest.Supersede(
                                    id, member, prototype.placed(), version, members);
        } catch (IllegalArgumentException e) {
            callback.accept(new Outcome.Unknown(Reason.REJECTED, String.valueOf(e.getMessage())));
            return;
        }
        cluster.sendToLeader(request, reply -> callback.accept(RaftCluster.outcome(reply)));
    }

    @Override
    public void touch(List<Use> uses, Consumer<Boolean> callback) {
        List<TouchedObject> touched =
                uses.stream()
                        .map(use -> new TouchedObject(ByteString.utf8(use.key()), use.times()))
                        .filter(use -> Limits.isPurgeName(use.key()))
                        .toList();
        submit(id -> new EdgeRequest.Touch(id, member, touched), callback);
    }

    private void submit(LongFunction<Request> request, Consumer<Boolean> callback) {
        cluster.sendToLeader(request, reply -> callback.accept(reply instanceof Reply.Written));
    }
}
