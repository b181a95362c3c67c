package io.neurocache.neurod.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterTokensTest {
    private final SharedSecret secret =
            SharedSecret.of(List.of("a-secret-of-thirty-two-characters-or-more"));
    private final String own = AccessTokens.generate();
    private final String created = AccessTokens.generate();
    private final AccessControl access =
            new AccessControl(new AccessTokens(AccessToken.of(own)), false, InstantSource.system());
    private boolean isRemoved;
    private String scope = "admin";

    private final class OneToken extends FakeClusterAccess {
        @Override
        public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
            String authority = TokenList.authorityOf(secret.authority().hash());
            var token = new TokenList.Token("id", scope, Sha256.hex(created), authority, 1, "");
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

    @ParameterizedTest
    @CsvSource({
        "purge:site:a.test, PURGE",
        "read:site:a.test, READ",
        "admin:site:a.test,",
        "purge:zone:a.test,",
        "read:/cache/read:site:a.test,"
    })
    void aTokenWithALimitIsNeverReadAsAnUnlimitedOne(String stored, @Nullable Scope onSite) {
        scope = stored;
        var tokens = new ClusterTokens(new OneToken(), access, () -> false);
        tokens.useSecret(secret);
        tokens.refresh();

        Fields fields = Fields.of("Authorization", "Bearer " + created);
        var request = new RequestHead("POST", "https", "node", "/admin/session", fields);
        assertThat(access.siteGrant(Scope.READ, request))
                .isEqualTo(onSite == null ? null : new SiteGrant("a.test", onSite));
        assertThat(accepts(created)).isFalse();
        assertThat(access.startSession(request, true)).isNull();
        assertThat(access.signInLink(request)).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "upload:/cache/, PUT, true",
        "upload:/cache/a/, PUT, true",
        "upload:/cache/b/, PUT, false",
        "read:/cache/a/, GET, true",
        "read:/cache/a/, PUT, false"
    })
    void aTokenWithAPrefixIsValidOnlyForObjects(String stored, String method, boolean isAllowed) {
        scope = stored;
        var tokens = new ClusterTokens(new OneToken(), access, () -> false);
        tokens.useSecret(secret);
        tokens.refresh();

        Fields fields = Fields.of("Authorization", "Bearer " + created);
        var request = new RequestHead(method, "https", "node", "/cache/a/1", fields);
        assertThat(access.checkObject(request, "a/1") == null).isEqualTo(isAllowed);
        assertThat(accepts(created)).isFalse();
    }
}
