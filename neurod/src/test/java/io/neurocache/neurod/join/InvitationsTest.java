package io.neurocache.neurod.join;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.base.Sha256;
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
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class InvitationsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String USED_UP = "This invitation is used up.";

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

    @Test
    void eachNodeCountsOnce() throws Exception {
        assertEquals("", invitations.add("secret", HOUR, 2));

        assertEquals("", invitations.check("secret", "x"));
        assertEquals("", invitations.redeem("secret", "b"));
        assertEquals("", invitations.redeem("secret", "b"));
        assertEquals("", invitations.redeem("secret", "c"));
        assertEquals(USED_UP, invitations.redeem("secret", "d"));
        assertEquals("", invitations.redeem("secret", "b"));
    }

    @Test
    void twoNodesCannotBothTakeTheLastUse() throws Exception {
        invitations.add("secret", HOUR, 1);
        beforeWrites.add(() -> assertEquals("", invitations.redeem("secret", "c")));

        assertEquals(USED_UP, invitations.redeem("secret", "b"));
    }

    @Test
    void aForgedOrExpiredInvitationChangesNothing() throws Exception {
        invitations.add("secret", HOUR, 2);
        invitations.redeem("secret", "b");
        Content before = stored;

        assertEquals(
                "The cluster does not know this invitation: it is mistyped or has expired.",
                invitations.redeem(Sha256.hex("secret"), "c"));
        now = now.plus(HOUR);
        assertEquals("This invitation has expired.", invitations.redeem("secret", "c"));
        assertEquals("This invitation has expired.", invitations.redeem("secret", "b"));
        assertEquals(before, stored);
    }

    @Test
    void noInvitationOutlastsTheFirstStepOfARotation() throws Exception {
        invitations.add("secret", HOUR, 2);
        invitations.redeem("secret", "b");
        clusterSecret = "old\nnew";

        assertNotEquals("", invitations.redeem("secret", "b"));
        assertNotEquals("", invitations.redeem("secret", "c"));
    }

    @Test
    void theStoreHasOnlyHashes() throws Exception {
        invitations.add("the-secret", HOUR, 2);
        invitations.redeem("the-secret", "the-node");

        assertFalse(((Content.Value) stored).bytes().text().contains("the-"));
    }

    @Test
    void onlyOpenInvitationsCountTowardsTheLimit() throws Exception {
        for (int i = 0; i < Invitations.MAX_OPEN; i++) {
            assertEquals("", invitations.add("secret" + i, HOUR, 1));
        }

        assertEquals("There are 100 open invitations.", invitations.add("more", HOUR, 1));
        now = now.plus(HOUR);
        assertEquals("", invitations.add("more", HOUR, 1));
    }

    @Test
    void theTextSurvivesParsingAndIsNeverQuoted() {
        Invitation invitation =
                new Invitation("fb".repeat(16), "ff".repeat(16), new Endpoint("::1", 7000));
        String text = invitation.text();

        assertEquals(invitation, Invitation.parse(text));
        assertEquals("an invitation to [::1]:7000", invitation.toString());
        assertEquals(
                "an invitation has the form nc1-TOKEN@HOST:PORT",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> Invitation.parse(text.substring(1)))
                        .getMessage());
    }
}
