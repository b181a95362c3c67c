package io.neurocache.cluster.client;

import io.neurocache.cluster.client.RaftClientException.Reason;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.time.Duration;

/**
 * Carries single requests to servers, for a client that cannot connect to their Raft ports. A relay
 * neither retries nor follows redirects. The client does, so its writes are still applied once.
 */
@FunctionalInterface
public interface Relay {
    /**
     * Sends a request to one server, and returns its reply.
     *
     * @throws NotSentException if the server has certainly not received the request
     * @throws IOException if it may have
     */
    Reply exchange(Endpoint server, Request request, Duration timeout) throws IOException;

    /**
     * Returns the last hop of a relay, which opens a connection to a Raft port for each request.
     */
    static Relay direct(PortSecurity security) {
        return (server, request, timeout) -> {
            long deadline = System.nanoTime() + timeout.toNanos();
            Connection connection;
            try {
                connection = Connection.open(server, security, deadline);
            } catch (IOException e) {
                throw new NotSentException(Reason.UNREACHABLE, RequestExecutor.describe(e), e);
            }
            try (connection) {
                return connection.exchange(request, deadline);
            }
        };
    }

    /** A failure before a request reached its server. */
    final class NotSentException extends IOException {
        final Reason reason;

        public NotSentException(Reason reason, String message, IOException cause) {
            super(message, cause);
            this.reason = reason;
        }
    }
}
