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
 * Handles requests from guests, which are clients that connect to the Raft port without a
 * certificate.
 *
 * <p>A member gives the cluster's secret to a guest that presents a valid invitation. Before doing
 * so, the member connects back to the address in the request and verifies that the guest responds
 * there. This ensures that the event archive records the guest's real address. A node that does not
 * belong to a cluster yet has no invitations, and only reports its {@linkplain Founding vote}.
 */
final class Guests implements GuestHandler {
    /**
     * A request without an invitation, which asks only for the node's vote and the hash of its key.
     */
    static final Request PROBE = new Request("", "", "", "");

    /**
     * The timeout for a guest's request. The Raft port closes a guest's connection after 5 seconds,
     * and this timeout is slightly longer.
     */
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
     * A request to exchange an invitation for the cluster's secret.
     *
     * @param node a key that only the joining node knows
     * @param address the joining node's Raft address
     * @param authority the hash of the joining node's current CA, which the member verifies when it
     *     connects back
     */
    record Request(String invitation, String node, String address, String authority) {}

    /**
     * The reply to a guest. If the secret, rejection and address are all empty, the guest should
     * try again.
     *
     * @param node the hash of the key with which the replying node identifies itself. It is set in
     *     replies to a {@link #PROBE}.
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

    /** Returns the secret key that identifies this node to a member during a join. */
    static String keyOf(Joiner node) {
        return Sha256.hex(node.secret().text() + node.raft.directoryId());
    }

    /**
     * Sends a request and waits for the reply. The request is sent only if the server's certificate
     * was issued by the CA whose hash is {@code authority}.
     */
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
            // Log at debug level, because any unauthenticated client could otherwise flood the log.
            LOG.debug(
                    "cannot handle an unauthenticated request on the Raft port: {}",
                    e.getClass().getSimpleName());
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
                    : new Reply(
                            "",
                            "Joining this node's cluster requires an invitation.",
                            false,
                            "",
                            "",
                            node);
        }
        // Read the secret before checking the invitation. If the secret is rotated in between, the
        // check fails, so an old invitation can never obtain the new secret.
        String secret = joiner.secret().text();
        String rejection = invitations.check(request.invitation, request.node, request.address);
        if (!rejection.isEmpty()) {
            return Reply.rejecting(rejection, false);
        }
        // Verify the address before consuming one of the invitation's uses. This check also keeps a
        // mistyped address from displacing the member that really has that address.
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
        LOG.info("accepted invitation {} and sent the cluster's secret to {}", id, address);
        archive.accept(
                "Invitation " + id + " was used", address + " received the cluster's secret");
        return new Reply(secret, "", false, "", "", "");
    }

    /**
     * Connects to the address to verify that the node there sent the request. Returns an error
     * message, or an empty string on success.
     */
    private static String callBack(Endpoint address, Request request) {
        try {
            Reply reply = send(address, request.authority, PROBE, CALLBACK_TIMEOUT);
            if (reply.node.isEmpty()) {
                return "the node at that address is busy";
            }
            return reply.node.equals(Sha256.hex(request.node)) ? "" : "a different node responded";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
