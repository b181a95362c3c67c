package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.BrowserSessions;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Units;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Gives the edge the access tokens of the cluster, which {@code neuroctl} writes to the key-value
 * store, and shares the browser sessions that logged out. Safe from any thread; does not block.
 */
public final class ClusterTokens {
    private static final String NAME = TokenList.KEY.text();

    private static final ByteString ENDED_SESSIONS = ByteString.utf8("neurocache/ended-sessions");

    /** Any token may log in and out, but must not fill the log by that. */
    private static final long MIN_WRITE_INTERVAL_NANOS = 1_000_000_000L;

    private final ClusterAccess cluster;
    private final AccessTokens tokens;
    private final BrowserSessions sessions;

    // Guarded by this.
    private Content current = new Content.Absent();
    private Supplier<List<String>> authorities = List::of;

    // Changed on Raft's event loop.
    private volatile long writtenNanos = System.nanoTime() - MIN_WRITE_INTERVAL_NANOS;

    public ClusterTokens(ClusterAccess cluster, AccessControl access) {
        this.cluster = cluster;
        this.tokens = access.tokens();
        this.sessions = access.sessions();
        sessions.watch(this::refresh);
    }

    /** Uses the tokens and the keys of sessions that all nodes with this secret derive. */
    public synchronized void useSecret(SharedSecret secret) {
        tokens.replaceDerived(secret.adminTokens());
        sessions.replaceKeys(secret.keys("session"));
        authorities = secret.authority()::hashes;
        share();
    }

    /**
     * Reads the tokens and ended sessions, and writes those that the cluster lacks. Called whenever
     * the log or a snapshot may have changed them, and every few seconds to repeat a lost write.
     */
    public void refresh() {
        cluster.readValue(TokenList.KEY, found -> found.ifPresent(this::use));
        cluster.readValue(ENDED_SESSIONS, found -> found.ifPresent(this::mergeEnded));
    }

    private void mergeEnded(Content stored) {
        String known = ClusterStore.text(stored);
        String all = sessions.mergeEnded(known);
        if (!all.equals(known) && System.nanoTime() - writtenNanos >= MIN_WRITE_INTERVAL_NANOS) {
            writtenNanos = System.nanoTime();
            ByteString value = ByteString.utf8(all);
            cluster.sendToLeader(
                    id -> new KvRequest.Cas(id, ENDED_SESSIONS, stored, value, WriteId.NONE),
                    _ -> {});
        }
    }

    public void purged(Purge purge) {
        if (purge.target() == Purge.Target.KEYS && purge.names().contains(NAME)) {
            refresh();
        }
    }

    private synchronized void use(Content found) {
        if (!found.equals(current)) {
            current = found;
            share();
        }
    }

    /** Omits the tokens of other CAs, so that nobody keeps access through a replaced secret. */
    private void share() {
        Map<String, Scope> scopes = new HashMap<>();
        for (TokenList.Token token : TokenList.of(current).tokens()) {
            for (Scope scope : Scope.values()) {
                if (Units.label(scope).equals(token.scope())
                        && authorities.get().stream().anyMatch(token::isOf)) {
                    scopes.put(token.sha256(), scope);
                }
            }
        }
        tokens.replaceShared(scopes);
    }
}
