package io.neurocache.neurod.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.raft.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class InvitationsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String USED_UP =
            "This invitation has reached its usage limit. Create a new one with neuroctl invite.";

    private final Queue<Executable> beforeWrites = new ArrayDeque<>();
    private Content stored = new Content.Absent();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private String clusterSecret = "old";
    private final Invitations invitations =
            new Invitations(new ClusterStore(new OneKey()), () -> now, () -> clusterSecret);

    private final class OneKey extends FakeClusterAccess {
        @Override
        public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
            callback.accept(Optional.of(stored));
        }

        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            if (!beforeWrites.isEmpty()) {
                assertDoesNotThrow(beforeWrites.remove());
            }
            KvRequest.Cas cas = (KvRequest.Cas) request.apply(1);
            if (cas.expect().equals(stored)) {
                stored = new Content.Value(cas.value());
                callback.accept(new Reply.Written(1));
            } else {
                callback.accept(new Reply.CasFailed(stored, "changed"));
            }
        }
    }

    private String redeem(String secret, String node) throws Exception {
        return invitations.redeem(secret, node, "example.com:7000");
    }

    @Test
    void theListShowsWhoUsedAnInvitationUntilItEnds() throws Exception {
        invitations.add("short", HOUR, 1);
        invitations.add("long", HOUR.multipliedBy(2), 2);
        redeem("long", "b");
        now = now.plus(HOUR);
        assertEquals(
                List.of(
                        new AdminReply.Invitation(
                                invitations.idOf("long"),
                                "2026-01-01T02:00:00Z",
                                2,
                                List.of("example.com:7000"))),
                invitations.list());
        clusterSecret = "old\nnew";
        assertEquals(List.of(), invitations.list());
    }

    @Test
    void aRevokedInvitationAdmitsNoNodeAndOthersRemain() throws Exception {
        invitations.add("revoked", HOUR, 2);
        invitations.add("kept", HOUR, 2);
        redeem("revoked", "b");
        assertFalse(invitations.revoke(""));
        assertTrue(invitations.revoke(invitations.idOf("revoked")));
        assertNotEquals("", redeem("revoked", "b"));
        assertNotEquals("", redeem("revoked", "c"));
        assertEquals("", redeem("kept", "c"));
    }

    @Test
    void eachNodeCountsOnce() throws Exception {
        assertEquals("", invitations.add("secret", HOUR, 2));

        assertEquals("", invitations.check("secret", "x", "example.com:7000"));
        assertEquals("", redeem("secret", "b"));
        assertEquals("", redeem("secret", "b"));
        assertEquals("", redeem("secret", "c"));
        assertEquals(USED_UP, redeem("secret", "d"));
        assertEquals("", redeem("secret", "b"));
    }

    @Test
    void clonesThatShareAKeyCountSeparately() throws Exception {
        invitations.add("secret", HOUR, 2);

        assertEquals("", invitations.redeem("secret", "clone", "a:7000"));
        assertEquals("", invitations.redeem("secret", "clone", "b:7000"));
        assertEquals(USED_UP, invitations.redeem("secret", "clone", "c:7000"));
        assertEquals("", invitations.redeem("secret", "clone", "b:7000"));
        assertEquals("", invitations.check("secret", "clone", "b:7000"));
        assertThat(invitations.list().toString()).contains("[a:7000, b:7000]");
    }

    @Test
    void twoNodesCannotBothTakeTheLastUse() throws Exception {
        invitations.add("secret", HOUR, 1);
        beforeWrites.add(() -> assertEquals("", redeem("secret", "c")));

        assertEquals(USED_UP, redeem("secret", "b"));
    }

    @Test
    void aForgedOrExpiredInvitationChangesNothing() throws Exception {
        invitations.add("secret", HOUR, 2);
        redeem("secret", "b");
        Content before = stored;

        assertEquals(
                "The cluster does not recognize this invitation. It may be mistyped, revoked or"
                        + " expired.",
                redeem(Sha256.hex("secret"), "c"));
        now = now.plus(HOUR);
        assertEquals(
                "This invitation has expired. Create a new one with neuroctl invite.",
                redeem("secret", "c"));
        assertEquals(
                "This invitation has expired. Create a new one with neuroctl invite.",
                redeem("secret", "b"));
        assertEquals(before, stored);
    }

    @Test
    void secretRotationInvalidatesInvitations() throws Exception {
        invitations.add("secret", HOUR, 2);
        redeem("secret", "b");
        clusterSecret = "old\nnew";

        assertNotEquals("", redeem("secret", "b"));
        assertNotEquals("", redeem("secret", "c"));
    }

    @Test
    void theStoreHasOnlyHashes() throws Exception {
        invitations.add("the-secret", HOUR, 2);
        redeem("the-secret", "the-node");

        assertThat(((Content.Value) stored).bytes().text()).doesNotContain("the-");
    }

    @Test
    void onlyOpenInvitationsCountTowardsTheLimit() throws Exception {
        for (int i = 0; i < Invitations.MAX_OPEN; i++) {
            assertEquals("", invitations.add("secret" + i, HOUR, 1));
        }

        assertEquals(
                "There are already 100 open invitations. Revoke one or wait for one to expire.",
                invitations.add("more", HOUR, 1));
        now = now.plus(HOUR);
        assertEquals("", invitations.add("more", HOUR, 1));
    }

    @Test
    void invitationRoundTripsAndIsNeverEchoed() {
        Invitation invitation =
                new Invitation("fb".repeat(16), "ff".repeat(16), new Endpoint("::1", 7000));
        String text = invitation.text();

        assertEquals(invitation, Invitation.parse(text));
        assertEquals("an invitation to [::1]:7000", invitation.toString());
        assertEquals(
                "an invitation must have the form nc1-TOKEN@HOST:PORT",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> Invitation.parse(text.substring(1)))
                        .getMessage());
    }
}
