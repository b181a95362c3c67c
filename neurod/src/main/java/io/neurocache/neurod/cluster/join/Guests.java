package io.neurocache.neurod.cluster.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.GuestClient;
import io.neurocache.raft.auth.GuestHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves clients of the Raft port that have no certificate. A member gives the secret for a valid
 * invitation, after it has called back and found the same node at the address in the request. So
 * the archive records the real address of the recipient. An empty node has no invitations, and
 * shows its {@linkplain Founding vote}.
 */
final class Guests implements GuestHandler {
    /** Only asks for the vote, and for the hash of the node's key. */
    static final Request PROBE = new Request("", "", "", "");

    /** The port closes the connection of a guest after 5 s. */
    static final Duration TIMEOUT = Duration.ofSeconds(6);

    private static final Duration CALLBACK_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_REQUESTS = 64;
    private static final Reply TRY_AGAIN = new Reply("", "", false, "", "", "");
    private static final Logger LOG = LoggerFactory.getLogger(Guests.class);

    private final Joiner joiner;
    private final Invitations invitations;
    private final BiConsumer<String, String> archive;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS);

    /**
     * A request for the secret.
     *
     * @param node a key that only the joining node knows
     * @param address its Raft address
     * @param authority the hash of its present CA, by which the member recognizes it there
     */
    record Request(String invitation, String node, String address, String authority) {}

    /**
     * A reply. One without a secret, a rejection or an address means "try again".
     *
     * @param node for a {@link #PROBE}, the hash of the key that this node puts into its requests
     */
    record Reply(
            String secret,
            String rejection,
            boolean retry,
            String address,
            String vote,
            String node) {
        static Reply rejecting(String rejection, boolean retry) {
            return new Reply("", rejection, retry, "", "", "");
        }
    }

    Guests(Joiner joiner, Invitations invitations, BiConsumer<String, String> archive) {
        this.archive = archive;
        this.joiner = joiner;
        this.invitations = invitations;
    }

    /** Returns the key that only this node knows, by which a member recognizes it. */
    static String keyOf(Joiner node) {
        return Sha256.hex(node.secret().text() + node.raft.directoryId());
    }

    /** Sends a request if the server has a certificate of the CA with this hash. */
    static Reply send(Endpoint server, String authority, Request request, Duration timeout)
            throws IOException {
        byte[] reply = GuestClient.exchange(server, authority, json(request), timeout);
        return AdminJson.read(new String(reply, UTF_8), Reply.class);
    }

    @Override
    public CompletionStage<byte[]> handle(byte[] request) {
        if (!requests.tryAcquire()) {
            return CompletableFuture.completedStage(json(TRY_AGAIN));
        }
        return CompletableFuture.supplyAsync(
                () -> json(reply(request)), Thread.ofVirtual().name("guest")::start);
    }

    private Reply reply(byte[] request) {
        try {
            return serve(AdminJson.read(new String(request, UTF_8), Request.class));
        } catch (IOException | InterruptedException e) {
            // Anyone can cause this, so it must not fill the log.
            LOG.debug("cannot serve a guest: {}", e.getClass().getSimpleName());
            return TRY_AGAIN;
        } finally {
            requests.release();
        }
    }

    private static byte[] json(Object message) {
        return AdminJson.write(message).getBytes(UTF_8);
    }

    private Reply serve(Request request) throws IOException, InterruptedException {
        if (request.invitation.isEmpty()) {
            String node = Sha256.hex(keyOf(joiner));
            return joiner.isEmpty()
                    ? new Reply(
                            "", "", false, joiner.voter().address(), joiner.voter().vote(), node)
                    : new Reply("", "This node needs an invitation.", false, "", "", node);
        }
        // Read first: if it changes from here on, the invitation is not found.
        String secret = joiner.secret().text();
        String rejection = invitations.check(request.invitation, request.node);
        if (!rejection.isEmpty()) {
            return Reply.rejecting(rejection, false);
        }
        // Check the address before the invitation loses a use. A mistyped address could also
        // replace the member that has it.
        Endpoint address = Endpoint.parse(request.address);
        String problem = callBack(address, request);
        if (!problem.isEmpty()) {
            String text =
                    "The cluster cannot reach this node at %s (%s): open that port, or set --address."
                            .formatted(address, problem);
            return Reply.rejecting(text, true);
        }
        rejection = invitations.redeem(request.invitation, request.node, address.toString());
        if (!rejection.isEmpty()) {
            return Reply.rejecting(rejection, false);
        }
        String id = invitations.idOf(request.invitation);
        LOG.info("gave the cluster's secret for invitation {} to {}", id, address);
        archive.accept("Invitation " + id + " was used", address + " got the cluster's secret");
        return new Reply(secret, "", false, "", "", "");
    }

    /** Returns why the sender of a request is not the node at an address, or "" if it is. */
    private static String callBack(Endpoint address, Request request) {
        try {
            Reply reply = send(address, request.authority, PROBE, CALLBACK_TIMEOUT);
            if (reply.node.isEmpty()) {
                return "the node there is busy";
            }
            return reply.node.equals(Sha256.hex(request.node)) ? "" : "another node is there";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
