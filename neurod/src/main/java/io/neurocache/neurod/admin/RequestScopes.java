package io.neurocache.neurod.admin;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.edge.access.AccessTokens.Scope;
import io.neurocache.neurod.cluster.ClusterConfig;

/** Decides which scope a token needs for a request of the Raft port. */
final class RequestScopes {
    private RequestScopes() {}

    /**
     * Returns the scope. Keys and snapshots contain tokens, private keys, the configuration and the
     * data of applications. So even reading them is for administrators.
     */
    static Scope of(Request request) {
        return switch (request) {
            case KvRequest.Get get when get.key().text().startsWith(ClusterConfig.NODES) ->
                    Scope.READ;
            case ServerRequest.Status _, ServerRequest.Members _ -> Scope.READ;
            case EdgeRequest.Purge _, LeaseRequest.Pending _ -> Scope.PURGE;
            case KvRequest _,
                    MemberRequest _,
                    ServerRequest.Snapshot _,
                    ServerRequest.ReadSnapshot _,
                    ServerRequest.Finalize _,
                    EdgeRequest.Drain _,
                    EdgeRequest.Prefetch _,
                    LeaseRequest.Fence _ ->
                    Scope.ADMIN;
            // The Raft port rejects these from every client.
            case Request.ServerWrite _, LeaseRequest.Renew _ -> Scope.ADMIN;
        };
    }
}
