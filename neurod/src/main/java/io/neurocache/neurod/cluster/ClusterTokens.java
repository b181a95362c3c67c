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
import io.neurocache.edge.handler.access.ObjectGrant;
import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Units;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Keeps the edge's access control in sync with the cluster. This class gives the edge the access
 * tokens that {@code neuroctl} writes to the key-value store. It also replicates logouts, so that
 * ending a browser session on one node ends it on all nodes.
 *
 * <p>This class is thread-safe and does not block.
 */
public final class ClusterTokens {
    private static final String NAME = TokenList.KEY.text();

    private static final ByteString ENDED_SESSIONS = ByteString.utf8("neurocache/ended-sessions");

    /**
     * The minimum interval between writes of the ended sessions. It prevents a token holder from
     * flooding the Raft log by repeatedly logging in and out.
     */
    private static final long MIN_WRITE_INTERVAL_NANOS = 1_000_000_000L;

    private final ClusterAccess cluster;
    private final AccessTokens tokens;
    private final BrowserSessions sessions;
    private final BooleanSupplier isRemoved;

    // Guarded by this.
    private Content current = new Content.Absent();
    private Supplier<List<String>> authorities = List::of;

    // When this node last wrote the ended sessions. This field is updated only on Raft's event
    // loop.
    private volatile long writtenNanos = System.nanoTime() - MIN_WRITE_INTERVAL_NANOS;

    /**
     * Creates an instance that updates the tokens and sessions of {@code access}, and starts
     * listening for logouts.
     *
     * @param isRemoved returns whether this node has learned that it is no longer a member
     */
    public ClusterTokens(ClusterAccess cluster, AccessControl access, BooleanSupplier isRemoved) {
        this.cluster = cluster;
        this.tokens = access.tokens();
        this.sessions = access.sessions();
        this.isRemoved = isRemoved;
        sessions.watch(this::refresh);
    }

    /**
     * Derives the admin tokens and session keys from the cluster's secret and activates them. All
     * nodes that share the secret derive the same values.
     */
    public synchronized void useSecret(SharedSecret secret) {
        tokens.replaceDerived(secret.adminTokens());
        sessions.replaceKeys(secret.keys("session"));
        authorities = secret.authority()::hashes;
        share();
    }

    /**
     * Reloads the tokens and ended sessions from the key-value store, and writes back any logouts
     * that the cluster does not know about yet. The daemon calls this method whenever a log entry
     * or snapshot may have changed these values, and also every few seconds to retry failed writes.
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

    /**
     * Reloads the tokens if the purge names the token list's key. Such a purge signals that the
     * list has changed.
     */
    public void purged(Purge purge) {
        if (purge.target() == Purge.Target.KEYS && purge.names().contains(NAME)) {
            refresh();
        }
    }

    private synchronized void use(Content found) {
        // A removed node never hears of later revocations, so it cannot trust its copy of the list.
        Content trusted = isRemoved.getAsBoolean() ? new Content.Absent() : found;
        if (!trusted.equals(current)) {
            current = trusted;
            share();
        }
    }

    /**
     * Passes the stored tokens to the edge. Tokens issued under a CA that is no longer trusted are
     * left out, so that replacing the cluster's secret also revokes them.
     */
    private void share() {
        Map<String, Scope> scopes = new HashMap<>();
        Map<String, ObjectGrant> grants = new HashMap<>();
        Map<String, SiteGrant> siteGrants = new HashMap<>();
        for (TokenList.Token token : TokenList.of(current).tokens()) {
            if (authorities.get().stream().noneMatch(token::isOf)) {
                continue;
            }
            String[] parts = token.scope().split(TokenList.OBJECTS, 2);
            if (parts.length == 2) {
                grants.put(token.sha256(), new ObjectGrant(parts[1], parts[0].equals("upload")));
            }
            for (Scope scope : Scope.values()) {
                if (Units.label(scope).equals(token.scope())) {
                    scopes.put(token.sha256(), scope);
                }
                String start = Units.label(scope) + TokenList.SITE;
                if (scope != Scope.ADMIN && token.scope().startsWith(start)) {
                    String host = token.scope().substring(start.length());
                    siteGrants.put(token.sha256(), new SiteGrant(host, scope));
                }
            }
        }
        tokens.replaceShared(scopes);
        tokens.replaceObjectGrants(grants);
        tokens.replaceSiteGrants(siteGrants);
    }
}
