package io.neurocache.neurod.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ClusterTokensTest {
    private final SharedSecret secret =
            SharedSecret.of(List.of("a-secret-of-thirty-two-characters-or-more"));
    private final String own = AccessTokens.generate();
    private final String created = AccessTokens.generate();
    private final AccessControl access =
            new AccessControl(new AccessTokens(AccessToken.of(own)), false, InstantSource.system());
    private boolean isRemoved;

    private final class OneToken extends FakeClusterAccess {
        @Override
        public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
            String authority = TokenList.authorityOf(secret.authority().hash());
            var token = new TokenList.Token("id", "admin", Sha256.hex(created), authority, 1, "");
            Content list = new Content.Value(new TokenList(List.of(token)).stored());
            callback.accept(Optional.of(key.equals(TokenList.KEY) ? list : new Content.Absent()));
        }
    }

    private boolean accepts(String token) {
        Fields fields = Fields.of("Authorization", "Bearer " + token);
        return access.scopeOf(new RequestHead("GET", "https", "node", "/admin/config", fields))
                != null;
    }

    @Test
    void aRemovedNodeRejectsCreatedTokensUntilItRejoins() {
        var tokens = new ClusterTokens(new OneToken(), access, () -> isRemoved);
        tokens.useSecret(secret);
        tokens.refresh();
        assertThat(accepts(created)).isTrue();

        isRemoved = true;
        tokens.refresh();
        assertThat(accepts(created)).isFalse();
        assertThat(accepts(own)).isTrue();
        assertThat(secret.adminTokens()).allMatch(this::accepts);

        isRemoved = false;
        tokens.refresh();
        assertThat(accepts(created)).isTrue();
    }
}
