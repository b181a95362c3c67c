package io.neurocache.neurod.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.GuestClient;
import io.neurocache.raft.auth.GuestHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves clients of the Raft port that have no certificate. A member gives the secret for a valid
 * invitation. An empty node has no invitations, and shows its {@linkplain Founding vote}.
 */
final class Guests implements GuestHandler {
    /** Only asks for the vote. */
    static final Request PROBE = new Request("", "", "", "");

    /** The port closes the connection of a guest after 5 s. */
    static final Duration TIMEOUT = Duration.ofSeconds(6);

    private static final Duration CALLBACK_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_REQUESTS = 64;
    private static final Reply TRY_AGAIN = new Reply("", "", false, "", "");
    private static final Logger LOG = LoggerFactory.getLogger(Guests.class);

    private final Joiner joiner;
    private final Invitations invitations;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS);

    /**
     * A request for the secret.
     *
     * @param node a key that only the joining node knows
     * @param address its Raft address
     * @param authority the hash of its present CA, by which the member recognizes it there
     */
    record Request(String invitation, String node, String address, String authority) {}

    /** A reply. One without a secret, a rejection or an address means "try again". */
    record Reply(String secret, String rejection, boolean retry, String address, String vote) {}

    Guests(Joiner joiner, Invitations invitations) {
        this.joiner = joiner;
        this.invitations = invitations;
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
        if (request.invitation.isEmpty() && joiner.isEmpty()) {
            return new Reply("", "", false, joiner.voter().address(), joiner.voter().vote());
        }
        // Read first: if it changes from here on, the invitation is not found.
        String secret = joiner.secret().text();
        String rejection = invitations.check(request.invitation, request.node);
        if (rejection.isEmpty()) {
            // Before it costs a use. A mistyped address could also replace the member that has it.
            try {
                send(Endpoint.parse(request.address), request.authority, PROBE, CALLBACK_TIMEOUT);
            } catch (IOException e) {
                String text =
                        "The cluster cannot reach this node at %s (%s): open that port, or set --address."
                                .formatted(request.address, e.getMessage());
                return new Reply("", text, true, "", "");
            }
            rejection = invitations.redeem(request.invitation, request.node);
        }
        if (!rejection.isEmpty()) {
            return new Reply("", rejection, false, "", "");
        }
        LOG.info(
                "gave the cluster's secret for an invitation to {}",
                Endpoint.parse(request.address));
        return new Reply(secret, "", false, "", "");
    }
}
