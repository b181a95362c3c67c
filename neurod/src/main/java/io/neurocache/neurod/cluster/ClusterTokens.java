package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.access.AccessTokens;
import io.neurocache.edge.access.AccessTokens.Scope;
import io.neurocache.edge.coherence.Purge;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Gives the edge the access tokens of the cluster, which {@code neuroctl} writes to the key-value
 * store. Safe from any thread; does not block.
 */
public final class ClusterTokens {
    private static final String NAME = TokenList.KEY.text();

    private final ClusterAccess cluster;
    private final AccessTokens tokens;

    /** Changed on Raft's event loop. */
    private volatile Content current = new Content.Absent();

    public ClusterTokens(ClusterAccess cluster, AccessTokens tokens) {
        this.cluster = cluster;
        this.tokens = tokens;
    }

    /** Reads the tokens. Called whenever the log or a snapshot may have changed them. */
    public void refresh() {
        cluster.readValue(TokenList.KEY, found -> found.ifPresent(this::use));
    }

    /** Reads the tokens if this purge announces that they have changed. */
    public void purged(Purge purge) {
        if (purge.target() == Purge.Target.KEYS && purge.names().contains(NAME)) {
            refresh();
        }
    }

    private void use(Content found) {
        if (found.equals(current)) {
            return;
        }
        Map<String, Scope> scopes = new HashMap<>();
        for (TokenList.Token token : TokenList.of(found).tokens()) {
            for (Scope scope : Scope.values()) {
                if (scope.name().toLowerCase(Locale.ROOT).equals(token.scope())) {
                    scopes.put(token.sha256(), scope);
                }
            }
        }
        tokens.replaceShared(scopes);
        current = found;
    }
}
